// Asks for the status every two seconds and shows it. The password stays in this page's memory.

import {PLOT_SECONDS, color, html, plot, ring, table} from './drawing.js';

const REFRESH_MILLIS = 2000;
const ANSWER_MILLIS = 10000;

const find = selector => document.querySelector(selector);
const count = value => Math.round(value).toLocaleString('en');
const percent = value => `${count(value)} %`;
const micros = value => value < 1000 ? `${count(value)} µs` : `${Number((value / 1000).toPrecision(3))} ms`;
const ago = seconds =>
  seconds < 90 ? `${seconds} s` : seconds < 5400 ? `${count(seconds / 60)} min` : `${count(seconds / 3600)} h`;
const code = text => html('code', {}, text);

function bytes(value) {
  const power = Math.min(4, Math.floor(Math.log2(Math.max(1, value)) / 10));
  return power === 0 ? `${value} B` : `${(value / 1024 ** power).toFixed(1)} ${' KMGT'[power]}iB`;
}

let authorization = null;
let timer = 0;
/** Counts requests for the status, so that a late answer is not shown. */
let turn = 0;
let isPaused = false;
/** Nodes keep no history of answer times, so the page does. */
let answers = [];

async function ask(method, path) {
  const headers = {'X-Ringtail-Console': '1', ...(authorization && {Authorization: authorization})};
  const response = await fetch(path, {method, headers, signal: AbortSignal.timeout(ANSWER_MILLIS)});
  if (!response.ok) {
    throw Object.assign(new Error(await response.text()), {status: response.status});
  }
  return response.json();
}

/** Leaves a part alone while text in it is selected, so that a name can be copied. */
function put(selector, ...content) {
  const part = find(selector);
  const selection = getSelection();
  if (selection.isCollapsed || !part.contains(selection.anchorNode)) {
    part.replaceChildren(...content);
  }
}

function showFindings({cluster, nodes, findings, change}) {
  const up = nodes.filter(node => !node.marks.includes('down')).length;
  const rate = nodes.reduce((sum, node) => sum + (node.seconds.at(-1)?.commands ?? 0), 0);
  document.title = `${findings.length ? `(${findings.length}) ` : ''}${cluster} · Ringtail`;
  put('#summary', `Cluster ${cluster} · ${up} of ${nodes.length} nodes up · ${count(rate)} commands/s`);
  const note = (tone, text, advice) => html('p', {class: `note ${tone}`}, html('strong', {}, text), advice);
  const notes = findings.map(each => note(each.critical ? 'critical' : 'warning', each.text, each.advice));
  put('#findings', ...(notes.length ? notes : [note('good', 'Nothing is wrong', '')]));
  find('#change').hidden = !change;
  if (change) {
    isPaused = change.paused;
    put('#change-title', change.title);
    put('#change-progress', change.progress);
    find('#pause').textContent = isPaused ? 'Resume' : 'Pause';
    find('progress').value = change.percent;
  }
}

function showNodes({nodes, owners, change}) {
  const figure = (name, format) => ({marks, figures}) =>
    marks.includes('down') || figures['disk-total-bytes'] <= 0 ? '–' : format(Number(figures[name]));
  put('#nodes', table(nodes, '', {
    'Node': ({figures}, index) => {
      const dot = html('span', {class: 'dot'});
      dot.style.background = color(index);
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
  }));
  put('#ring', ring(owners, nodes, change?.moving ?? []));
}

function showPlots({nodes}) {
  const now = performance.now() / 1000;
  answers = answers.filter(each => now - each.time < PLOT_SECONDS);
  answers.push({time: now, micros: new Map(nodes.map(node => [node.figures.id, node.answerMicros]))});
  const lines = points => nodes.map(node => ({name: node.figures.address, points: points(node)}));
  const history = name => lines(({seconds}) => seconds.map((second, i) => [seconds.length - 1 - i, second[name]]));
  put('#rates', plot('Commands per second', history('commands'), count));
  put('#durations', plot('Run time', history('p99Micros'), micros));
  put('#errors', plot('Errors per second', history('errors'), count));
  put('#answers', plot('Answer time', lines(node =>
    answers.map(each => [now - each.time, each.micros.get(node.figures.id)]).filter(point => point[1])), micros));
}

function showLists(status) {
  const named = {'Key': key => code(key.name), 'DB': key => key.database};
  put('#hot', table(status.hotKeys, 'No key stands out.',
    {...named, 'Commands/s': key => count(key.perSecond), 'Mostly via': key => key.node}));
  put('#searched', status.searchedPercent < 100 ? `${percent(status.searchedPercent)} searched` : '');
  put('#big', table(status.bigKeys, 'No keys found.',
    {...named, 'Type': key => key.type, 'Size': key => bytes(key.bytes)}));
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
}

function showPage(isLoggedIn) {
  find('main').hidden = find('#user').hidden = find('#summary').hidden = !isLoggedIn;
  find('#login').hidden = isLoggedIn;
  find('#trouble').hidden = true;
  find('#user').textContent = authorization ? 'Log out' : 'Log in';
}

function showLogin(reason) {
  clearTimeout(timer);
  turn++;
  authorization = null;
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
  find('main').classList.toggle('stale', answer instanceof Error);
  if (answer.status === 401 || answer.status === 403) {
    showLogin(authorization || answer.status === 403 ? answer.message : '');
  } else if (answer instanceof Error) {
    find('#trouble').hidden = false;
    put('#trouble', answer.status ? answer.message : 'This node does not answer. The figures are old. Trying again.');
  } else {
    showPage(true);
    [showFindings, showNodes, showPlots, showLists].forEach(show => show(answer));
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

find('#pause').addEventListener('click', async () => {
  put('#change-error', await ask('POST', isPaused ? 'api/resume' : 'api/pause').then(() => '', error => error.message));
  refresh();
});

refresh();
