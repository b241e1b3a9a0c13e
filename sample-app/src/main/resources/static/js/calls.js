import { byId, call, h, millis } from './dom.js';
import { on } from './live.js';

const SERVICES = ['orders', 'stock'];
const INTERVAL_MILLIS = 100;
const MAX_IN_FLIGHT = 3; // of the six connections that a browser allows, two carry streams and one is for the buttons
const SECONDS = 45; // length of the chart
const RECENT = 3; // seconds that the figures cover

const rows = new Map(); // by name of the instance
const seconds = []; // calls that were completed in each second, and the instances that were slow
let completed = [];
let failed = 0;
let inFlight = 0;
let timers = [];

async function once() {
  if (inFlight >= MAX_IN_FLIGHT || document.hidden) return;
  inFlight++;
  const start = performance.now();
  try {
    const { askedBy, answeredBy } = await call('GET', '/orders/availability/tea');
    completed.push({ instances: [askedBy, answeredBy], millis: performance.now() - start });
  } catch {
    failed++; // a failed call is only counted
  } finally {
    inFlight--;
  }
}

const percent = (name, calls) => Math.round(100 * calls.filter(one => one.instances.includes(name)).length / (calls.length || 1));

function endSecond() {
  if (document.hidden) return;
  seconds.push({ calls: completed, slow: [...rows.keys()].filter(name => rows.get(name).instance.slow) });
  if (seconds.length > SECONDS) seconds.shift();
  completed = [];
  const recent = seconds.slice(-RECENT).flatMap(second => second.calls);
  for (const [name, row] of rows) {
    row.share.textContent = percent(name, recent) + ' %';
    row.chart.replaceChildren(...seconds.map(second => h('i', {
      className: second.slow.includes(name) ? 'slow' : '',
      style: `width: ${100 / SECONDS}%; --share: ${percent(name, second.calls)}%`
    })));
  }
  const median = recent.map(one => one.millis).sort((a, b) => a - b)[recent.length >> 1];
  const rate = Math.round(recent.length / Math.min(RECENT, seconds.length));
  byId('tally').textContent = `${rate} calls a second, median ${millis(median)}, ${failed} failed`;
}

function createRow(name) {
  const row = {
    chart: h('div', { className: 'chart', ariaHidden: 'true' }),
    share: h('span', { className: 'share number' }, '–'),
    button: h('button', { type: 'button' })
  };
  row.element = h('div', { id: 'calls-' + name, className: 'instance', role: 'group', ariaLabel: name },
    h('span', {}, name), row.chart, row.share, row.button);
  row.button.onclick = () => call(row.instance.slow ? 'DELETE' : 'PUT', '/api/slow-nodes/' + row.instance.nodeId)
    .catch(e => { byId('problem').textContent = `Failed to change ${name}: ${e.message}`; });
  return row;
}

/** Keeps the elements of known instances, so that a button does not lose the focus. */
function showInstances(all) {
  const instances = new Map(all.filter(one => one.name && SERVICES.includes(one.service)).map(one => [one.name, one]));
  const changed = instances.size !== rows.size || [...instances.keys()].some(name => !rows.has(name));
  for (const name of rows.keys()) if (!instances.has(name)) rows.delete(name);
  for (const [name, instance] of instances) {
    if (!rows.has(name)) rows.set(name, createRow(name));
    const row = Object.assign(rows.get(name), { instance });
    row.element.dataset.service = instance.service;
    row.button.textContent = instance.slow ? 'Make normal' : 'Make slow';
    row.button.className = instance.slow ? 'primary' : '';
  }
  if (changed) byId('shares').replaceChildren(...[...instances.keys()].sort().map(name => rows.get(name).element));
}

function toggle() {
  timers.forEach(clearInterval);
  timers = timers.length ? [] : [setInterval(once, INTERVAL_MILLIS), setInterval(endSecond, 1000)];
  byId('calls').textContent = timers.length ? 'Stop calling' : 'Start calling';
}

/** Sends calls through the gateway and shows how they are shared among the instances. */
export function showCalls(isGateway) {
  on('instances', showInstances);
  byId('calls').onclick = toggle;
  if (isGateway) toggle();
  else byId('tally').textContent = 'The page of the gateway sends the calls.';
}
