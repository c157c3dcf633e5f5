// Asks for the status every two seconds and shows it. The password stays in this page's memory.

import {
  SPANS, ago, bytes, code, color, count, find, html, link, micros, percent, plot, ring, strip, table,
} from './drawing.js';
import {keyBrowser} from './keys.js';

const REFRESH_MILLIS = 2000;
const ANSWER_MILLIS = 10000;
const SERVED = [
  {tone: 'available', name: 'all keys served'}, {tone: 'partial', name: 'a keyspace served in part'},
  {tone: 'down', name: 'a keyspace not served'}, {tone: 'unknown', name: 'not known'},
];
const SERVICE = {
  available: 'The service is available', partial: 'The service is down in part', down: 'The service is down',
};

const browser = keyBrowser(path => ask('GET', path));
let authorization = null;
let timer = 0;
/** Counts requests for the status, so that a late answer is not shown. */
let turn = 0;
let isPaused = false;
/** Nodes keep no history of answer times, so the page does. */
let answers = [];
let span = SPANS.seconds;
/** The last status, to draw it for another span. */
let shown = null;

async function ask(method, path) {
  const headers = {'X-Ringtail-Console': '1', ...(authorization && {Authorization: authorization})};
  const response = await fetch(path, {method, headers, signal: AbortSignal.timeout(ANSWER_MILLIS)});
  if (!response.ok) {
    throw Object.assign(new Error(await response.text()), {status: response.status});
  }
  return response.json();
}

/** Leaves a part alone while text in it is selected, so that a name can be copied. Keeps the focus on its button. */
function put(selector, ...content) {
  const part = find(selector);
  const selection = getSelection();
  if (selection.isCollapsed || !part.contains(selection.anchorNode)) {
    const focused = [...part.querySelectorAll('button')].indexOf(document.activeElement);
    part.replaceChildren(...content);
    part.querySelectorAll('button')[focused]?.focus({preventScroll: true});
  }
}

function showService({service}) {
  find('#service').className = `note ${service.state}`;
  const text = service.text[0].toUpperCase() + service.text.slice(1);
  // A screen reader tells every replacement.
  if (find('#service-text').textContent !== SERVICE[service.state] + text) {
    put('#service-text', html('strong', {}, SERVICE[service.state]), text);
  }
}

/** Shows for each moment the node that served least. Older nodes have no minutes, and do not tell what they served. */
function showServed({nodes}) {
  const cell = stepsAgo => {
    const known = nodes.filter(node => node.minutes).flatMap(node => node[span.name].at(-1 - stepsAgo) ?? []);
    const worst = Math.max(...known.map(each => each.unservedPercent));
    const [tone, text] = known.length === 0 ? ['unknown', 'not known']
      : worst === 0 ? ['available', 'all keys served']
      : [worst < 100 ? 'partial' : 'down', `${percent(worst)} of a keyspace not served`];
    return {tone, title: `${ago(stepsAgo * span.stepSeconds)} ago: ${text}`};
  };
  put('#served',
    ...strip('History of the service', span, [...Array(span.count).keys()].reverse().map(cell), SERVED));
}

function showFindings({cluster, nodes, findings, change, lastBackup}) {
  const up = nodes.filter(node => !node.marks.includes('down')).length;
  const rate = nodes.reduce((sum, node) => sum + (node.seconds.at(-1)?.commands ?? 0), 0);
  document.title = `${findings.length ? `(${findings.length}) ` : ''}${cluster} · Ringtail`;
  const backup = lastBackup.unixMillis ? `last backup ${ago(lastBackup.ageSeconds)} ago` : 'no backup';
  put('#summary', `Cluster ${cluster} · ${up} of ${nodes.length} nodes up · ${count(rate)} commands/s · ${backup}`);
  const note = (tone, text, advice) => html('p', {class: `note ${tone}`}, html('strong', {}, text), advice);
  const notes = findings.map(each => note(each.critical ? 'critical' : 'warning', each.text, each.advice));
  put('#findings', ...(notes.length ? notes : [note('good', 'Nothing is wrong', '')]));
  find('#change').hidden = !change;
  if (change) {
    isPaused = change.paused;
    put('#change-title', change.title);
    put('#change-progress', change.progress);
    find('#pause').textContent = isPaused ? 'Resume' : 'Pause';
    find('#change progress').value = change.percent;
  }
}

function showNodes({nodes, owners, change}) {
  const figure = (name, format) => ({marks, figures}) =>
    marks.includes('down') || figures['disk-total-bytes'] <= 0 ? '–' : format(Number(figures[name]));
  put('#nodes', table(nodes, '', {
    'Node': ({figures, marks}, index) => {
      const dot = html('span', {class: 'dot'});
      dot.style.background = marks.includes('down') ? 'var(--critical)' : color(index);
      return [dot, figures.address, html('small', {}, `${figures.id} ${figures.datacenter} ${figures.rack}`)];
    },
    'State': node => node.marks.map(mark => html('span', {class: `mark ${mark}`}, mark)),
    'Answers in': node => node.answerMicros ? micros(node.answerMicros) : '–',
    'Commands/s': node => node.seconds.length ? count(node.seconds.at(-1).commands) : '–',
    'Busy': figure('loop-busy-percent', percent),
    'CPU': figure('cpu-percent', percent),
    'Memory': figure('memory-bytes', bytes),
    'Owns': node => percent(node.figures['owns-percent']),
    'Data': figure('bytes', bytes),
    'Disk free': figure('disk-free-bytes', bytes),
    'Version': node => node.version ?? (node.seconds.length ? 'before 0.3.0' : '–'),
  }));
  put('#ring', ...ring(owners, nodes, change?.moving ?? []));
}

function showLosses({losses = []}) {
  const tones = {'goes-on': 'good', 'stops': 'warning'};
  find('#losses').parentElement.hidden = losses.length === 0;
  put('#losses', table(losses, '', {
    'Loss of': loss => loss.name,
    'Outcome': loss => [html('span', {class: `dot ${tones[loss.outcome] ?? 'critical'}`}), loss.text],
    'Nodes up': loss => `${loss.nodesUp} of ${loss.nodes}`,
  }));
}

function keepAnswers({nodes}) {
  const now = performance.now() / 1000;
  answers = answers.filter(each => now - each.time < SPANS.minutes.count * SPANS.minutes.stepSeconds);
  answers.push({time: now, micros: new Map(nodes.map(node => [node.figures.id, node.answerMicros]))});
}

function showPlots({nodes}) {
  const now = performance.now() / 1000;
  const recent = answers.filter(each => now - each.time < span.count * span.stepSeconds);
  const lines = points => nodes.map(node => ({name: node.figures.address, points: points(node)}));
  const history = name => lines(node => (node[span.name] ?? [])
    .map((each, i, all) => [(all.length - 1 - i) * span.stepSeconds, each[name]]));
  put('#rates', ...plot('Commands per second', span, history('commands'), count));
  put('#durations', ...plot('Run time', span, history('p99Micros'), micros));
  put('#errors', ...plot('Errors per second', span, history('errors'), count));
  // Older nodes do not tell their disk use, which then is 0.
  const disks = history('diskBytes').map(line => ({...line, points: line.points.filter(point => point[1])}));
  put('#disk', ...plot('Disk use', span, disks, value => bytes(value).replace('.0 ', ' '), 1024));
  put('#answers', ...plot('Answer time', span, lines(node =>
    recent.map(each => [now - each.time, each.micros.get(node.figures.id)]).filter(point => point[1])), micros));
}

function showEvents({events}) {
  put('#events', table(events, 'Nothing has happened.', {
    'Time': event => new Date(event.unixMillis).toLocaleString('en-GB', {dateStyle: 'medium', timeStyle: 'medium'}),
    'Event': event => [html('span', {class: `dot ${event.kind}`}), event.text],
    'When': event => `${ago(event.secondsAgo)} ago`,
    'Seen by': ({seenBy}) =>
      html('span', {title: seenBy.join(', ')}, seenBy.length === 1 ? seenBy[0] : `${seenBy.length} nodes`),
  }));
}

function showPrefixes({prefixes: {sampledPercent, listed, otherKeys, otherBytes}}) {
  put('#sampled', `an estimate from ${percent(sampledPercent)} of the ring; sizes of one copy, before compression`);
  const rows = [...listed, ...otherKeys ? [{database: '', keys: otherKeys, bytes: otherBytes}] : []];
  const total = rows.reduce((sum, row) => sum + row.bytes, 0);
  const browse = row => () => {
    showView('keys');
    browser.search(row.database, `${row.name.replace(/[*?[\]]/g, '\\$&')}*`);
  };
  put('#prefixes', table(rows, sampledPercent ? 'No keys found.' : 'No keys have been counted yet.', {
    'Prefix': row => row.name ? link(row.name, browse(row))
      : row.name === '' ? 'no prefix' : 'others, and those that this user may not read',
    'DB': row => row.database,
    'Keys': row => count(row.keys),
    'Size': row => bytes(row.bytes),
    'Share of size': row =>
      [html('progress', {max: total, value: row.bytes, 'aria-hidden': true}), percent(100 * row.bytes / total)],
  }));
}

function showLists(status) {
  const named = {'Key': key => code(key.name), 'DB': key => key.database};
  put('#hot', table(status.hotKeys, 'No key stands out.',
    {...named, 'Commands/s': key => count(key.perSecond), 'Mostly via': key => key.node}));
  put('#searched', status.searchedPercent < 100 ? `${percent(status.searchedPercent)} searched` : '');
  put('#big', table(status.bigKeys, 'No keys found.',
    {...named, 'Type': key => key.type, 'Size': key => bytes(key.bytes)}));
  put('#kinds', table(status.slowKinds, 'The slow logs are empty.', {
    'Command': kind => code(kind.command.replace('|', ' ').toUpperCase()),
    'Count': kind => count(kind.count),
    'Total': kind => micros(kind.totalMicros),
    'Longest': kind => micros(kind.longestMicros),
  }));
  put('#slow', table(status.slowCommands, 'The slow logs are empty.', {
    'Command': slow => code(slow.command),
    'Took': slow => micros(slow.micros),
    'When': slow => `${ago(slow.secondsAgo)} ago`,
    'Node': slow => slow.node,
    'Client': slow => slow.client,
  }));
  find('#caches').parentElement.hidden = status.caches.length === 0;
  put('#caches', table(status.caches, '', {
    'Prefix': cache => code(cache.prefix),
    'Policy': cache => cache.policy,
    'Size': cache => bytes(cache.bytes),
    'Limit': cache => bytes(cache.bytesMax),
  }));
  showIndexes(status.indexes ?? {count: 0, bytes: 0, listed: []});
}

function showIndexes(indexes) {
  find('#indexes').parentElement.hidden = indexes.count === 0;
  find('#index-total').textContent = `${count(indexes.count)} in all, with ${bytes(indexes.bytes)}`;
  put('#indexes', table(indexes.listed, '', {
    'Index': index => code(index.name),
    'Database': index => `${index.database}`,
    'Built': index => `${index.builtPercent} %`,
    'Documents per node': index => count(index.documents),
    'Failures': index => count(index.failures),
    'Size': index => bytes(index.bytes),
  }));
}

function showView(name) {
  [...find('nav').children].forEach(button => {
    button.setAttribute('aria-pressed', button.value === name);
    find(`#${button.value}`).hidden = button.value !== name;
  });
}

function showPage(isLoggedIn) {
  find('main').hidden = find('nav').hidden = find('#user').hidden = find('#summary').hidden = !isLoggedIn;
  find('#login').hidden = isLoggedIn;
  find('#trouble').hidden = true;
  find('#user').textContent = authorization ? 'Log out' : 'Log in';
}

function showLogin(reason) {
  clearTimeout(timer);
  turn++;
  authorization = null;
  browser.clear();
  showPage(false);
  put('#refusal', reason);
  find('#login input').focus();
}

async function refresh() {
  clearTimeout(timer);
  const own = ++turn;
  const answer = await ask('GET', 'api/status').catch(error => error);
  if (own !== turn) {
    return;
  }
  timer = setTimeout(refreshIfSeen, REFRESH_MILLIS);
  find('#overview').classList.toggle('stale', answer instanceof Error);
  if (authorization && answer.status === 403 && answer.message.startsWith('NOPERM')) {
    // This user may still read keys. Each further request for the status would be an entry in ACL LOG.
    clearTimeout(timer);
    showPage(true);
    showView('keys');
    find('nav').hidden = true;
    put('#summary', 'The overview needs the permission +rt.status');
  } else if (answer.status === 401 || answer.status === 403) {
    showLogin(authorization || answer.status === 403 ? answer.message : '');
  } else if (answer instanceof Error) {
    find('#trouble').hidden = false;
    put('#trouble', answer.status ? answer.message : 'This node does not answer. The figures are old. Trying again.');
  } else {
    showPage(true);
    shown = answer;
    keepAnswers(answer);
    [showService, showServed, showFindings, showNodes, showLosses, showPlots, showPrefixes, showEvents, showLists]
      .forEach(show => show(answer));
  }
}

/** A forgotten tab would keep all nodes searching for big keys. */
function refreshIfSeen() {
  if (document.hidden) {
    timer = setTimeout(refreshIfSeen, REFRESH_MILLIS / 4);
  } else {
    refresh();
  }
}

find('#login').addEventListener('submit', event => {
  event.preventDefault();
  const {user, password} = event.target.elements;
  const pair = new TextEncoder().encode(`${user.value}:${password.value}`);
  authorization = `Basic ${btoa(String.fromCharCode(...pair))}`;
  password.value = '';
  refresh();
});

find('#user').addEventListener('click', () => authorization ? location.reload() : showLogin(''));

for (const button of find('nav').children) {
  button.addEventListener('click', () => showView(button.value));
}

for (const button of find('#spans').children) {
  button.addEventListener('click', () => {
    span = SPANS[button.value];
    [...find('#spans').children].forEach(each => each.setAttribute('aria-pressed', each === button));
    [showServed, showPlots].forEach(show => show(shown));
  });
}

find('#pause').addEventListener('click', async () => {
  put('#change-error', await ask('POST', isPaused ? 'api/resume' : 'api/pause').then(() => '', error => error.message));
  refresh();
});

refresh();
