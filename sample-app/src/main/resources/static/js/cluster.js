import { byId, call, h, millis, state } from './dom.js';
import { on } from './live.js';
import { Ring } from './ring.js';

/** Members, their round-trip times, and the measurement of a replicated change. */
let nodes = [];
let roundTrips = {};
let pulse = null; // ID of the latest pulse
let early = null; // responses received while the ID of the pulse is awaited
let asked = new Set(); // nodes that have been present since the pulse; the time of another would include its absence
let answers = new Map();
const ring = new Ring(byId('ring'));
const present = node => node.state === 'ALIVE' || node.state === 'SUSPECT';

function show(self) {
  byId('nodes').replaceChildren(...nodes.map(node => {
    const answer = answers.get(node.id);
    return h('tr', {},
      h('th', { scope: 'row' }, node.name, h('small', {}, node.id === self ? node.region + ', this node' : node.region)),
      h('td', {}, state(node.state.toLowerCase())),
      h('td', { className: 'number' }, node.id === self ? '' : millis(node.state === 'ALIVE' ? roundTrips[node.id] : null)),
      h('td', { className: 'number change' + (answer?.fresh ? ' fresh' : '') }, millis(answer?.millis)));
  }));
  answers.forEach(answer => { answer.fresh = false; });
  ring.show(nodes, self, roundTrips);
}

function announce(before) {
  const old = new Map(before.map(node => [node.id, node.state]));
  const news = nodes.filter(node => before.length && old.get(node.id) !== node.state)
    .map(node => `${node.name} is ${node.state.toLowerCase()}.`);
  if (news.length) byId('news').textContent = news.join(' ');
}

function take(answer, self) {
  if (pulse === null) early?.push(answer);
  if (answer.pulse !== pulse || !asked.has(answer.node)) return;
  answers.set(answer.node, { millis: answer.millis, fresh: true });
  ring.flash(answer.node);
  show(self);
  showResult();
}

function showResult() {
  if (answers.size === 0) return;
  const slowest = Math.max(...[...answers.values()].map(a => a.millis));
  byId('pulse-result').textContent = answers.size < asked.size
    ? `${answers.size} of ${asked.size} nodes have responded…`
    : `All ${asked.size} nodes have responded, the last one after ${millis(slowest)}.`;
}

export function showCluster(self) {
  on('nodes', rows => {
    const before = nodes;
    nodes = rows.sort((a, b) => a.region.localeCompare(b.region) || a.name.localeCompare(b.name));
    asked = new Set(nodes.filter(node => present(node) && asked.has(node.id)).map(node => node.id));
    answers = new Map([...answers].filter(([id]) => asked.has(id)));
    announce(before);
    showResult();
    show(self);
  });
  on('roundTrips', times => { roundTrips = times; show(self); });
  on('answer', answer => take(answer, self));
  byId('pulse').onclick = async () => {
    if (early) return;
    pulse = null;
    early = [];
    asked = new Set(nodes.filter(present).map(node => node.id));
    answers = new Map();
    byId('pulse-result').textContent = 'Writing the change…';
    show(self);
    ring.send(self);
    try {
      pulse = (await call('POST', '/api/pulses')).pulse;
      for (const answer of early) take(answer, self);
    } catch (e) {
      byId('pulse-result').textContent = 'Failed to write the change: ' + e.message;
    }
    early = null;
  };
}
