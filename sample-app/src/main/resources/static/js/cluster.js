import { byId, call, h, millis, state } from './dom.js';
import { on } from './live.js';
import { Ring } from './ring.js';

/** Members, their round-trip times, and the measurement of a replicated change. */
let nodes = [];
let roundTrips = {};
let pulse = null; // ID of the latest pulse
let early = []; // responses received before the ID of the pulse is known
let answers = new Map();
const ring = new Ring(byId('ring'));
const present = node => node.state === 'ALIVE' || node.state === 'SUSPECT';

function show(self) {
  byId('nodes').replaceChildren(...nodes.map(node => {
    const answer = answers.get(node.id);
    return h('tr', {},
      h('th', { scope: 'row' }, node.name, h('small', {}, node.id === self ? node.region + ', this node' : node.region)),
      h('td', {}, state(node.state.toLowerCase())),
      h('td', { className: 'number' }, node.id === self ? '' : millis(present(node) ? roundTrips[node.id] : null)),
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
  if (answer.pulse !== pulse) { early.push(answer); return; }
  answers.set(answer.node, { millis: answer.millis, fresh: true });
  ring.flash(answer.node);
  show(self);
  const all = nodes.filter(present).length;
  const slowest = Math.max(...[...answers.values()].map(a => a.millis));
  byId('pulse-result').textContent = answers.size < all
    ? `${answers.size} of ${all} nodes have responded…`
    : `All ${all} nodes have responded, the last one after ${millis(slowest)}.`;
}

export function showCluster(self) {
  on('nodes', rows => {
    const before = nodes;
    nodes = rows.sort((a, b) => a.region.localeCompare(b.region) || a.name.localeCompare(b.name));
    announce(before);
    show(self);
  });
  on('roundTrips', times => { roundTrips = times; show(self); });
  on('answer', answer => take(answer, self));
  byId('pulse').onclick = async () => {
    pulse = null;
    early = [];
    answers = new Map();
    show(self);
    ring.send(self);
    try {
      pulse = (await call('POST', '/api/pulses')).pulse;
      for (const answer of early.splice(0)) take(answer, self);
    } catch (e) {
      byId('pulse-result').textContent = 'Failed to write the change: ' + e.message;
    }
  };
}
