// The read-only look at keys. The server sends names and values as escaped text, and only those that the user may read.

import {ago, bytes, code, count, find, html, link, table} from './drawing.js';

const TYPE_NAMES = {
  'zset': 'sorted set', 'ReJSON-RL': 'JSON', 'MBbloom--': 'Bloom filter', 'MBbloomCF': 'Cuckoo filter',
  'CMSk-TYPE': 'count-min sketch', 'TopK-TYPE': 'top-k', 'TDIS-TYPE': 't-digest',
};
const UNITS = {string: ['byte', 'bytes'], stream: ['entry', 'entries']};

const type = key => TYPE_NAMES[key.type] ?? key.type ?? '–';
const size = key => key.bytes === undefined ? '–' : bytes(key.bytes);
const ttl = key => key.ttlMillis >= 0 ? ago(Math.ceil(key.ttlMillis / 1000)) : key.ttlMillis === -1 ? 'none' : '–';
const remark = text => html('p', {class: 'empty'}, text);

function preview({key, length, text, columns, rows, note}) {
  const [one, many] = UNITS[key.type] ?? ['element', 'elements'];
  const unit = length === 1 ? one : many;
  const facts = {Type: type(key), TTL: ttl(key), Size: size(key), Length: length >= 0 && `${count(length)} ${unit}`};
  const cells = Object.fromEntries(columns.map((title, index) => [title, row => code(row[index])]));
  return [
    html('h3', {}, code(key.name)),
    html('dl', {}, ...Object.entries(facts).filter(fact => fact[1])
      .map(([title, fact]) => html('div', {}, html('dt', {}, title), html('dd', {}, fact)))),
    note ? remark(note) : text === undefined ? table(rows, 'No elements.', cells) : html('pre', {}, code(text)),
    remark(note ? '' : 'Only the first part of a large value is shown. \\xNN is a byte, and ... marks a cut.'),
  ];
}

/** `ask` gets the JSON at a path, as the user who is logged in. */
export function keyBrowser(ask) {
  const form = find('#search');
  /** The newest request for each part of the page, so that a late answer is not shown. */
  const newest = new Map();
  /** The query of the next page. */
  let next = null;

  async function load(selector, path, query, draw) {
    const part = find(selector);
    const request = ask(`${path}?${new URLSearchParams(query)}`).catch(error => error);
    newest.set(selector, request);
    part.classList.add('stale');
    const answer = await request;
    if (newest.get(selector) === request) {
      part.classList.remove('stale');
      part.replaceChildren(...answer instanceof Error
        ? [html('p', {role: 'alert'}, answer.status ? answer.message : 'This node does not answer.')]
        : draw(answer));
      part.scrollTop = 0;
    }
  }

  async function open(db, id) {
    await load('#value', 'api/key', {db, id}, preview);
    find('#value').scrollIntoView({block: 'nearest'});
  }

  function list(query) {
    return load('#found', 'api/keys', query, ({keys, cursor, omitted}) => {
      next = {...query, cursor};
      find('#next').disabled = cursor === '0';
      return [
        table(keys, cursor === '0' ? 'No keys found.' : 'No keys found so far. The next page searches on.', {
          'Key': key => key.id === undefined ? code(key.name) : link(key.name, () => open(query.db, key.id)),
          'Type': type,
          'TTL': ttl,
          'Size': size,
        }),
        remark(omitted ? `${count(omitted)} more keys did not fit. Use a narrower pattern.` : ''),
      ];
    });
  }

  function clear() {
    newest.clear();
    find('#next').disabled = true;
    ['#found', '#value'].forEach(part => find(part).classList.remove('stale'));
    find('#found').replaceChildren(remark('Search to list keys.'));
    find('#value').replaceChildren(remark('Choose a key.'));
  }

  function search(db, pattern) {
    form.elements.db.value = db;
    form.elements.pattern.value = pattern;
    clear();
    list({db, pattern: pattern || '*', cursor: 0});
  }

  form.addEventListener('submit', event => {
    event.preventDefault();
    search(form.elements.db.value, form.elements.pattern.value);
  });
  find('#next').addEventListener('click', () => list(next));
  clear();
  return {search, clear};
}
