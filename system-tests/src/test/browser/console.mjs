// The console in Chromium: ./ringtail test console. Starts a cluster with TLS and users, gives it a slow node, a hot key
// and a new node, and looks whether the page and `ringtail status` tell. Screenshots go to system-tests/target/console.
// Environment: CHROMIUM, the browser; PORT, the first of ten free ones; RINGTAIL, the program.

import assert from 'node:assert/strict';
import {execFileSync, spawn} from 'node:child_process';
import {once} from 'node:events';
import {mkdtempSync, rmSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {createInterface} from 'node:readline';
import {fileURLToPath} from 'node:url';
import {chromium} from 'playwright-core';

const home = fileURLToPath(new URL('../../../../', import.meta.url));
const ringtail = process.env.RINGTAIL ?? `${home}ringtail`;
const port = node => Number(process.env.PORT ?? 7900) + node;
const directory = mkdtempSync(`${tmpdir()}/ringtail-console-`);
const [certificate, key] = [`${directory}/node.crt`, `${directory}/node.key`];
const HOT_KEY = '<img src=x onerror=alert(1)>';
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
  const picture = name => page.screenshot({path: `${home}system-tests/target/console/${name}.png`, fullPage: true});
  const logIn = async (user, password) => {
    await page.getByLabel('User').fill(user);
    await page.getByLabel('Password').fill(password);
    await page.keyboard.press('Enter');
  };
  const nodes = [await start(0), await start(1), await start(2)];
  command(0, 'ACL', 'SETUSER', 'viewer', 'on', '>grün', '+rt.status');
  command(0, 'RT.KEYSPACE', 'SET', 'key:', 'maxmemory', '1gb', 'maxmemory-policy', 'allkeys-lru');
  command(0, 'SETRANGE', `report:${'long'.repeat(50)}`, 300000, 'x');
  run('redis-benchmark', ...at(0), '-t', 'set', '-n', 15000, '-r', 1e9, '-d', 5000, '-c', 2, '-P', 16, '-q');
  command(0, 'RT.TRANSFERS', 'PAUSE');

  await page.goto(`https://127.0.0.1:${port(9)}/`);
  await logIn('viewer', 'wrong');
  await sees('#login', 'Wrong user or password');
  await picture('login');
  await logIn('viewer', 'grün');
  await page.getByRole('button', {name: 'Resume'}).click();
  await sees('#change', 'NOPERM');
  await page.getByRole('button', {name: 'Log out'}).click();
  await logIn('', 'secret');

  nodes.push(await start(3));
  await sees('#change', `Filling 127.0.0.1:${port(3)}`);
  command(2, 'DEBUG', 'PEER', 'DELAY', 'ALL', 60);
  for (let i = 0; i < 2; i++) {
    background('redis-cli', ...at(i), '-r', -1, '-i', 0.002, 'GET', HOT_KEY);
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
