// The console in Chromium: ./ringtail test console. Starts a cluster with TLS and users, gives it a slow node,
// a hot key and a new node, and looks whether the page and `ringtail status` tell. Several users also look at keys.
// Screenshots go to tests/system/target/console.
// Environment: CHROMIUM, the browser; PORT, the first of ten free ones; RINGTAIL, the program.

import assert from 'node:assert/strict';
import {execFileSync, spawn} from 'node:child_process';
import {once} from 'node:events';
import {mkdtempSync, rmSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {createInterface} from 'node:readline';
import {fileURLToPath} from 'node:url';
import {chromium} from 'playwright-core';

const home = fileURLToPath(new URL('../../../../../', import.meta.url));
const ringtail = process.env.RINGTAIL ?? `${home}ringtail`;
const port = node => Number(process.env.PORT ?? 7900) + node;
const directory = mkdtempSync(`${tmpdir()}/ringtail-console-`);
const [certificate, key] = [`${directory}/node.crt`, `${directory}/node.key`];
const HOT_KEY = '<img src=x onerror=alert(1)>';
const MARKUP = '<img src=y onerror=alert(2)>';
const children = [];

const run = (program, ...words) => execFileSync(program, words.map(String), {encoding: 'utf8', stdio: 'pipe'});
const at = node => ['-p', port(node), '--tls', '--cacert', certificate, '-a', 'secret'];
const command = (node, ...words) => run('redis-cli', '-e', ...at(node), ...words);

function background(program, ...words) {
  const output = program === ringtail ? 'pipe' : 'ignore';
  children.push(spawn(program, words.map(String), {stdio: ['ignore', output, 'ignore']}));
  return children.at(-1);
}

async function start(node) {
  const server = background(ringtail, 'server', '--port', 0, '--tls-port', port(node), '--node-port', port(node + 4),
    '--tls-cert-file', certificate, '--tls-key-file', key, '--tls-auth-clients', 'no', '--requirepass', 'secret',
    '--data-dir', `${directory}/${node}`, '--memory-limit', '512mb', '--stream-rate', '1mb', '--warm-up-max', 0,
    '--cluster-client-port', 'off', ...(node ? ['--join', `127.0.0.1:${port(4)}`] : ['--console-port', port(9)]));
  await new Promise((resolve, reject) => {
    createInterface(server.stdout).on('line', line => line.startsWith('Ready') && resolve());
    server.on('exit', code => reject(new Error(`node ${node} has ended with ${code}`)));
  });
  return server;
}

async function test(page) {
  const sees = (part, text) => page.locator(part).getByText(text).first().waitFor();
  const picture = name => page.screenshot({path: `${home}tests/system/target/console/${name}.png`, fullPage: true});
  const press = name => page.getByRole('button', {name, exact: true}).click();
  const turnPagesTo = async name => {
    await page.locator('#found:not(.stale)').waitFor();
    while (await page.locator('#found').getByText(name).count() === 0) {
      await press('Next page');
      await page.locator('#found:not(.stale)').waitFor();
    }
  };
  const search = async (pattern, name) => {
    await page.getByLabel('Pattern').fill(pattern);
    await press('Search');
    await turnPagesTo(name);
  };
  const logIn = async (user, password) => {
    await page.getByLabel('User').fill(user);
    await page.getByLabel('Password').fill(password);
    await page.keyboard.press('Enter');
  };
  const nodes = [await start(0), await start(1), await start(2)];
  command(0, 'ACL', 'SETUSER', 'viewer', 'on', '>grün', '+rt.status');
  command(0, 'ACL', 'SETUSER', 'reader', 'on', '>pw', '+@read', '~shop:*');
  command(0, 'SET', `shop:${MARKUP}`, `${MARKUP}\n`, 'EX', 5000);
  command(0, 'HSET', 'shop:cart', 'note', MARKUP, 'items', 3);
  command(0, 'SET', `${MARKUP}[1]:a`, 1);
  command(0, 'RT.KEYSPACE', 'SET', 'key:', 'maxmemory', '1gb', 'maxmemory-policy', 'allkeys-lru');
  command(0, 'SETRANGE', `report:${'long'.repeat(50)}`, 300000, 'x');
  run('redis-benchmark', ...at(0), '-t', 'set', '-n', 15000, '-r', 1e9, '-d', 5000, '-c', 2, '-P', 16, '-q');
  command(0, 'DEBUG', 'SLEEP', 0.5);
  command(0, 'RT.TRANSFERS', 'PAUSE');

  await page.goto(`https://127.0.0.1:${port(9)}/`);
  await logIn('viewer', 'wrong');
  await sees('#login', 'Wrong user or password');
  await picture('login');
  await logIn('viewer', 'grün');
  await page.getByRole('button', {name: 'Resume'}).click();
  await sees('#change', 'NOPERM');
  await sees('#prefixes', 'those that this user may not read');
  assert.equal(await page.locator('#prefixes button').count(), 0);
  await press('Keys');
  await press('Search');
  await sees('#found', 'NOPERM');
  await press('Log out');

  await logIn('reader', 'pw');
  await sees('#summary', 'The overview needs');
  await search('*', `shop:${MARKUP}`);
  assert.equal(await page.locator('#found').getByText(/^key:/).count(), 0);
  await press(`shop:${MARKUP}`);
  await sees('#value', `${MARKUP}\\x0a`);
  await search('shop:cart', 'shop:cart');
  await press('shop:cart');
  await sees('#value td', MARKUP);
  await sees('#value', '2 elements');
  assert.equal(await page.locator('img').count(), 0);
  await picture('keys');
  await press('Log out');

  await logIn('', 'secret');
  await sees('#sampled', 'an estimate from');
  await sees('#prefixes', `${MARKUP}[1]:`);
  await sees('#kinds', 'DEBUG');
  await sees('#disk', /\d MiB/);
  for (const drawing of ['#ring', '#rates', '#answers', '#durations', '#errors', '#disk']) {
    await sees(`${drawing} .legend`, `127.0.0.1:${port(2)}`);
  }
  await sees('#served .legend', 'all keys served');
  await press(`${MARKUP}[1]:`);
  await turnPagesTo(`${MARKUP}[1]:a`);
  await press('Overview');
  await press('key:');
  const firstKey = await page.locator('#found').getByText(/^key:/).first().textContent();
  await press('Next page');
  await page.locator('#found').getByText(firstKey).waitFor({state: 'detached'});
  await page.locator('#found button').first().click();
  await sees('#value', '5,000 bytes');
  await picture('pages');
  await page.setViewportSize({width: 360, height: 740});
  await picture('keys-narrow');
  assert.equal(await page.evaluate(() => document.documentElement.scrollWidth), 360);
  await page.setViewportSize({width: 1400, height: 900});
  await press('Overview');

  nodes.push(await start(3));
  await sees('#change', `Filling 127.0.0.1:${port(3)}`);
  command(2, 'DEBUG', 'PEER', 'DELAY', 'ALL', 60);
  // Enough clients for 100 commands a second, even if each read waits for the slow node.
  for (let i = 0; i < 20; i++) {
    background('redis-cli', ...at(i % 2), '-r', -1, '-i', 0.05, 'GET', HOT_KEY);
  }
  await page.getByRole('button', {name: 'Resume'}).click();
  await sees('#findings', `Node 127.0.0.1:${port(2)} is slow`);
  await sees('#findings', `Key ${HOT_KEY} is hot`);
  await sees('#big', 'report:long');
  await sees('#change', /about .* left; [2-9]\d %/);
  const startMillis = Date.now();
  const tell = text => console.log(`after ${Math.round((Date.now() - startMillis) / 1000)} s: ${text}`);
  const tellForecast = () => page.locator('#change-progress').textContent().then(tell, tell);
  const forecasts = setInterval(tellForecast, 10000).unref();
  await tellForecast();
  assert.equal(await page.locator('img').count(), 0);
  await picture('wide');
  await page.setViewportSize({width: 360, height: 740});
  await page.emulateMedia({colorScheme: 'dark'});
  await picture('narrow');
  assert.equal(await page.evaluate(() => document.documentElement.scrollWidth), 360);

  const screen = run(ringtail, 'status', ...at(1));
  console.log(screen);
  [`${port(2)} is slow`, HOT_KEY, `Filling 127.0.0.1:${port(3)}`].forEach(text => assert(screen.includes(text), text));
  await page.getByRole('button', {name: 'Pause'}).click();
  await page.getByRole('button', {name: 'Resume'}).click();
  await page.locator('#change').waitFor({state: 'hidden', timeout: 600000});
  clearInterval(forecasts);
  tell('the new node is filled');

  nodes[3].kill('SIGKILL');
  await sees('#findings', `Node 127.0.0.1:${port(3)} is down`);
  await sees('#events', `Node 127.0.0.1:${port(3)} has joined`);
  await sees('#events', `Node 127.0.0.1:${port(3)} is down`);
  await sees('#service', 'The service is available');
  await sees('#nodes', run(ringtail, '--version').match(/\d[^,]+/)[0]);
  assert.throws(() => run(ringtail, 'status', ...at(1)), {status: 2});

  nodes[2].kill('SIGKILL');
  await sees('#service', /The service is down/);
  await sees('#events', 'The service is down');
  await page.getByRole('button', {name: '1 hour'}).click();
  await sees('#rates', '1 h ago');
  await page.locator('#served').locator('.partial, .down').first().waitFor();
  await page.setViewportSize({width: 1400, height: 900});
  await picture('outage');
  nodes[0].kill('SIGKILL');
  await sees('#trouble', 'does not answer');
}

const browser = await chromium.launch({
  executablePath: process.env.CHROMIUM ?? run('sh', '-c', 'command -v chromium || command -v google-chrome').trim(),
  args: ['--disable-gpu', '--disable-quic', '--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1'],
});
try {
  run('openssl', 'req', '-x509', '-newkey', 'rsa:2048', '-nodes', '-subj', '/CN=test',
    '-addext', 'subjectAltName=IP:127.0.0.1', '-keyout', key, '-out', certificate);
  const page = await browser.newPage({viewport: {width: 1400, height: 900}, ignoreHTTPSErrors: true});
  const errors = [];
  page.setDefaultTimeout(120000);
  page.on('pageerror', error => errors.push(error.message));
  page.on('console', message => message.text().startsWith('Failed to load') || message.type() !== 'error'
    || errors.push(message.text()));
  await test(page).catch(async error => {
    console.error(errors, await page.locator('body').innerText());
    throw error;
  });
  assert.deepEqual(errors, []);
  console.log('The console works.');
} finally {
  await Promise.all(children.filter(child => child.kill('SIGKILL')).map(child => once(child, 'exit')));
  await browser.close();
  rmSync(directory, {recursive: true});
}
