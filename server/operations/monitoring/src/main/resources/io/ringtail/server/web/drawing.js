// Numbers, tables, plots and the ring. Strings only ever become text nodes, so no key or value can become markup.

/** The lengths of history, by the name of their list in the status of a node. */
export const SPANS = {
  seconds: {name: 'seconds', count: 120, stepSeconds: 1, start: '2 min ago'},
  minutes: {name: 'minutes', count: 60, stepSeconds: 60, start: '1 h ago'},
};
const COLORS = ['#3b82d6', '#e08a1e', '#2aa37a', '#c45fb0', '#8a76e0', '#d95757', '#22a8c4', '#94962c'];

export const color = index => COLORS[index] ?? `hsl(${index * 137.5} 50% 52%)`;

function fill(made, attributes, children) {
  Object.entries(attributes).forEach(([name, value]) => made.setAttribute(name, value));
  made.append(...children);
  return made;
}

export const html = (tag, attributes, ...children) => fill(document.createElement(tag), attributes, children);

const svg = (tag, attributes, ...children) =>
  fill(document.createElementNS('http://www.w3.org/2000/svg', tag), attributes, children);

export const find = selector => document.querySelector(selector);
export const count = value => Math.round(value).toLocaleString('en');
export const percent = value => `${count(value)} %`;
export const micros = value => value < 1000 ? `${count(value)} µs`
  : value < 1e6 ? `${Number((value / 1000).toPrecision(3))} ms` : `${Number((value / 1e6).toPrecision(3))} s`;
export const ago = seconds =>
  seconds < 90 ? `${seconds} s` : seconds < 5400 ? `${count(seconds / 60)} min` : `${count(seconds / 3600)} h`;
export const code = text => html('code', {}, text);

export function bytes(value) {
  const power = Math.min(4, Math.floor(Math.log2(Math.max(1, value)) / 10));
  return power === 0 ? `${value} B` : `${(value / 1024 ** power).toFixed(1)} ${' KMGT'[power]}iB`;
}

/** A name that does something when it is clicked. */
export function link(name, action) {
  const button = html('button', {class: 'link', type: 'button'}, code(name));
  button.addEventListener('click', action);
  return button;
}

/** Each entry has a name, and a color or the class of a tone. */
function legend(entries) {
  return html('ul', {class: 'legend'}, ...entries.map(entry => {
    const dot = html('span', {class: `dot ${entry.tone ?? ''}`});
    dot.style.background = entry.color ?? 'var(--tone)';
    return html('li', {}, dot, entry.name);
  }));
}

/** `columns` has, by title, a function from an item and its index to the content of the cell. */
export function table(items, whenEmpty, columns) {
  if (items.length === 0) {
    return html('p', {class: 'empty'}, whenEmpty);
  }
  const row = (item, index) => html('tr', {}, ...Object.entries(columns)
    .map(([title, cell]) => html('td', {'data-title': title}, ...[cell(item, index)].flat())));
  return html('table', {},
    html('thead', {}, html('tr', {}, ...Object.keys(columns).map(title => html('th', {}, title)))),
    html('tbody', {}, ...items.map(row)));
}

/** Each line has a name, and points of [seconds ago, value]. `kilo` is the ratio of two units of `format`. */
export function plot(title, span, lines, format, kilo = 1000) {
  const [left, right, top, bottom] = [62, 298, 8, 118];
  const most = lines.flatMap(line => line.points).reduce((max, point) => Math.max(max, point[1]), 2);
  const scale = kilo ** Math.floor(Math.log(most) / Math.log(kilo));
  const unit = scale * 10 ** Math.floor(Math.log10(Math.max(1, most / scale)));
  const ceiling = unit * [1, 2, 4, 6, 8, 10].find(step => step * unit >= most);
  const x = ago => right - (right - left) * ago / (span.count * span.stepSeconds);
  const y = value => bottom - (bottom - top) * value / ceiling;
  const drawing = svg('svg', {viewBox: '0 0 300 138', role: 'img', 'aria-label': title},
    ...[0, ceiling / 2, ceiling].flatMap(value => [
      svg('line', {x1: left, x2: right, y1: y(value), y2: y(value)}),
      svg('text', {x: left - 6, y: y(value) + 4, 'text-anchor': 'end'}, value ? format(value) : '0')]),
    svg('text', {x: left, y: 134}, span.start),
    svg('text', {x: right, y: 134, 'text-anchor': 'end'}, 'now'),
    ...lines.map((line, index) => svg('path', {
      d: line.points.map(([ago, value], i) => `${i ? 'L' : 'M'}${x(ago)} ${y(value)}${i ? '' : 'h0'}`).join(''),
      stroke: color(index),
      'stroke-width': 2,
      'stroke-linecap': 'round',
    }, svg('title', {}, line.name))));
  return [drawing, legend(lines.map((line, index) =>
    ({name: line.points.length ? line.name : `${line.name} (none)`, color: color(index)})))];
}

/** A row of cells, oldest first. Each has a tone and a title. `tones` are the entries of the legend. */
export function strip(title, span, cells, tones) {
  return [
    html('div', {class: 'strip', role: 'img', 'aria-label': title},
      ...cells.map(cell => html('span', {class: cell.tone, title: cell.title}))),
    html('div', {class: 'axis'}, html('small', {}, span.start), legend(tones), html('small', {}, 'now')),
  ];
}

/** Every node has a track with the partitions that it owns. Those that move are marked outside. */
export function ring(owners, nodes, moving) {
  const point = (partition, radius) => {
    const angle = 2 * Math.PI * partition / owners.length;
    return `${(radius * Math.sin(angle)).toFixed(2)} ${(-radius * Math.cos(angle)).toFixed(2)}`;
  };
  // In two halves, because an arc cannot end where it begins.
  const arcs = (partitions, radius) => partitions.map(each => `M${point(each, radius)}`
    + [0.5, 1].map(part => `A${radius} ${radius} 0 0 1 ${point(each + part, radius)}`).join('')).join('');
  const width = Math.min(14, 38 / nodes.length);
  const track = (node, index) => {
    const radius = 92 - width * (index + 0.5);
    const pen = {stroke: color(index), 'stroke-width': 0.85 * width};
    return svg('g', {...pen, opacity: node.marks.includes('down') ? 0.3 : 1},
      svg('title', {}, node.figures.address),
      svg('circle', {r: radius, fill: 'none', opacity: 0.12}),
      svg('path', {d: arcs([...owners.keys()].filter(each => owners[each] === index), radius)}));
  };
  const drawing = svg('svg', {viewBox: '-100 -100 200 200', role: 'img', 'aria-label': 'Owners of partitions'},
    ...nodes.map(track),
    svg('path', {d: arcs(moving, 97), stroke: 'currentColor', 'stroke-width': 4}),
    svg('text', {y: -3, 'text-anchor': 'middle'}, `${owners.length} partitions`),
    svg('text', {y: 12, 'text-anchor': 'middle'}, `${moving.length || 'none'} moving`));
  return [drawing, legend([
    ...nodes.map((node, index) =>
      ({name: node.figures.address + (node.marks.includes('down') ? ' (down, pale)' : ''), color: color(index)})),
    ...moving.length ? [{name: 'moving (outer marks)', color: 'var(--ink)'}] : [],
  ])];
}
