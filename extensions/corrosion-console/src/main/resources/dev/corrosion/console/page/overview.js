import { put } from './api.js';
import { h, link, pair, replace } from './dom.js';
import { bytes, count, millis, plural, since, time, upper } from './format.js';

const FULL = 0.5; // share of a queue from which it is worth a look

/** What is wrong and what to do, then the figures of the node. */
export function showOverview() {
  const attention = h('section', { 'aria-labelledby': 'verdict', className: 'verdict' });
  const figures = h('div');
  const operations = new Operations();
  let shown = '';
  return {
    element: h('div', {}, attention, figures, operations.element),
    refresh(node) {
      const json = JSON.stringify([node.attention, node.current]);
      if (json !== shown) replace(attention, verdict(node), list(node.attention)); // not again for screen readers
      shown = json;
      replace(figures, numbers(node), details(node));
      operations.show(node);
    }
  };
}

function verdict({ attention, current }) {
  const problems = attention.filter(item => item.level === 'problem').length;
  const warnings = attention.length - problems;
  const text = problems ? `${plural(problems, 'problem')}${warnings ? `, ${plural(warnings, 'warning')}` : ''}`
    : warnings ? `Operational, with ${plural(warnings, 'warning')}`
    : current ? 'All is well' : 'Operational, but the data may be out of date';
  return h('h1', { id: 'verdict', className: problems ? 'bad' : warnings || !current ? 'warn' : 'good', role: 'heading', 'aria-level': '1' }, text);
}

const list = items => (items.length === 0 ? null : h('ul', { className: 'attention' }, items.map(item => h('li', { className: item.level },
  h('p', {}, h('b', {}, item.level === 'problem' ? 'Problem' : 'Warning'), ' ', item.text),
  item.view && link(...target(item.view))))));

/** Text and address of the view with more about something. */
const target = ({ name, service }) => (service ? [`Instances of ${service}`, name, service] : [`All ${name}`, name]);

function numbers(node) {
  const facts = [
    ['Members', link(`${count(node.present)} of ${count(node.members)}`, 'members'),
      'alive or suspect' + (node.left ? `; ${count(node.left)} left the cluster` : '')],
    ['Sync status', node.state, node.missing ? plural(node.missing, 'version') + ' missing'
      : node.lastSync ? `last sync ${since(node.lastSync)} ago` : 'not synced yet'],
    ['Replication lag', node.lagMillis ? millis(node.lagMillis) : '–', node.lagMillis ? 'p99 of recent changes' : 'no recent changes'],
    ['Database size', bytes(node.databaseBytes), node.freeBytes === null ? '' : bytes(node.freeBytes) + ' free on disk'],
    ['Uptime', since(node.startedAt), 'version ' + node.software]
  ];
  return h('dl', { className: 'facts' }, facts.map(([name, value, note]) =>
    h('div', {}, h('dt', {}, name), h('dd', {}, h('span', { className: 'value' }, value), h('small', {}, note)))));
}

function details(node) {
  const versions = Object.entries(node.versions);
  const full = node.queues.filter(queue => queue.usage >= FULL);
  return h('section', { 'aria-labelledby': 'timings' },
    h('h2', { id: 'timings' }, 'Latency in the last two minutes'),
    node.latencies.length === 0 ? h('p', { className: 'empty' }, 'No samples.') : timings(node.latencies),
    h('dl', { className: 'pairs' },
      pair('Queues', full.length ? full.map(queue => `${queue.name} is ${Math.round(queue.usage * 100)} % full`).join(', ') : 'all below 50 % of capacity'),
      pair('Software', versions.map(([version, nodes]) => `${version} on ${plural(nodes, 'node')}`).join(', ')),
      pair('Security', node.security + (node.certificateExpires ? `; the certificate expires on ${time(node.certificateExpires)}` : '')),
      pair('Database file', node.database),
      pair('Node ID', node.id)));
}

const timings = latencies => h('div', { className: 'scroll', role: 'region', 'aria-label': 'Latencies', tabIndex: 0 }, h('table', {},
  h('caption', { className: 'visually-hidden' }, 'Latencies'),
  h('thead', {}, h('tr', {}, ...['Operation', 'Median', 'p99', 'Max'].map((name, i) =>
    h('th', { scope: 'col', className: i ? 'number' : '' }, name)))),
  h('tbody', {}, latencies.map(latency => h('tr', {},
    h('th', { scope: 'row' }, latency.name + (latency.kind ? ` (${latency.kind})` : '')),
    ...[latency.median, latency.p99, latency.max].map(value => h('td', { className: 'number' }, millis(value))))))));

const OPERATIONS = {
  rejoin: ['Rejoin cluster', 'Resolves the seed nodes and reconnects to them. Use it after a network failure.'],
  verify: ['Verify data', 'Compares all rows with those of another node, and repairs rows that differ.']
};

/** Buttons that start an operation of the node. */
class Operations {

  constructor() {
    this.result = h('p', { role: 'status', className: 'result' });
    this.reason = h('p', { className: 'note' });
    this.buttons = Object.entries(OPERATIONS).map(([name, [label, help]]) => {
      const button = h('button', { type: 'button', 'aria-describedby': 'help-' + name }, label);
      button.onclick = () => this.run(name);
      return [button, h('span', { className: 'note', id: 'help-' + name }, help)];
    });
    this.element = h('section', { 'aria-labelledby': 'operations' }, h('h2', { id: 'operations' }, 'Operations'),
      this.reason, ...this.buttons.map(parts => h('p', { className: 'operation' }, parts)), this.result);
  }

  show({ readOnly }) {
    this.reason.textContent = readOnly ? `Read-only: ${readOnly}.` : '';
    for (const [button] of this.buttons) button.disabled = readOnly !== null;
  }

  async run(name) {
    try {
      const { text } = await put(name);
      this.result.textContent = upper(text) + '.';
    } catch (e) {
      this.result.textContent = e.message;
    }
  }
}
