import { byId, call, h, millis } from './dom.js';
import { on } from './live.js';

const SERVICES = ['orders', 'stock'];
const INTERVAL_MILLIS = 100;
const MAX_IN_FLIGHT = 3; // of the six connections that a browser allows, two carry streams and one is for the buttons
const SECONDS = 45; // length of the chart
const RECENT = 3; // seconds that the figures cover

const rows = new Map(); // by name of the instance
const seconds = []; // calls of all open pages in each second, as the gateway has counted them, and the instances that were slow
let durations = [[]]; // of this page's calls, in the recent seconds and the current one
let failed = 0;
let inFlight = 0;
let timers = [];

async function once() {
  if (inFlight >= MAX_IN_FLIGHT || document.hidden) return;
  inFlight++;
  const start = performance.now();
  try {
    await call('GET', '/api/calls');
    durations.at(-1).push(performance.now() - start);
  } catch {
    failed++; // a failed call is only counted
  } finally {
    inFlight--;
  }
}

const sum = (list, value) => list.reduce((total, one) => total + value(one), 0);
const percent = (name, some) => Math.round(100 * sum(some, second => second.byInstance[name] ?? 0) / (sum(some, second => second.calls) || 1));

function showSecond(counted) {
  seconds.push({ ...counted, slow: [...rows.keys()].filter(name => rows.get(name).instance.slow) });
  if (seconds.length > SECONDS) seconds.shift();
  const recent = seconds.slice(-RECENT);
  for (const [name, row] of rows) {
    row.share.textContent = recent.some(second => second.calls) ? percent(name, recent) + ' %' : '–';
    row.chart.replaceChildren(...seconds.map(second => h('i', {
      className: second.slow.includes(name) ? 'slow' : '',
      style: `width: ${100 / SECONDS}%; --share: ${percent(name, [second])}%`
    })));
  }
}

function showTally() {
  if (document.hidden) return;
  const recent = durations.flat().sort((a, b) => a - b);
  const rate = Math.round(recent.length / durations.length);
  byId('tally').textContent = `${rate} calls a second from this page, median ${millis(recent[recent.length >> 1])}, ${failed} failed`;
  durations = [...durations, []].slice(-RECENT);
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
  timers = timers.length ? [] : [setInterval(once, INTERVAL_MILLIS), setInterval(showTally, 1000)];
  byId('calls').textContent = timers.length ? 'Stop calling' : 'Start calling';
  byId('tally').textContent = timers.length ? 'Calling…' : `This page is not calling, ${failed} failed`;
  durations = [[]];
}

/** Sends calls through the gateway and shows how they are shared among the instances. */
export function showCalls(isGateway) {
  on('instances', showInstances);
  if (isGateway) on('calls', showSecond);
  byId('calls').onclick = toggle;
  if (isGateway) toggle();
  else byId('tally').textContent = 'The page of the gateway sends the calls.';
}
