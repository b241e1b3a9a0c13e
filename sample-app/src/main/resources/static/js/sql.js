import { record, watch } from './address.js';
import { byId, call, h } from './dom.js';
import { stream } from './ndjson.js';

const MAX_ROWS = 200;
const NOT_LIVE = 422; // status for a query that can be run, but not followed
const ADDRESS_MILLIS = 400; // browsers limit how often a page may change its address
const EXAMPLES = {
  'Healthy instances': 'SELECT service, count(*) AS instances\nFROM healthy_instances\nGROUP BY service',
  'Services by region': 'SELECT m.name, m.region, m.state, s.service, s.port\nFROM corrosion_members m\nLEFT JOIN services s ON s.node_id = m.id\nORDER BY m.region, m.name',
  'Shipments by node': 'SELECT shipped_by, item, count(*) AS orders, sum(quantity) AS pieces\nFROM shipments\nGROUP BY shipped_by, item'
};

let running = null; // AbortController of the current subscription
let result = null;
let asked = null; // the query that was run last, until it is edited
let timer = null;

const SHOWN_BYTES = 32; // of a longer BLOB, the node sends one more
const hex = bytes => bytes.slice(0, SHOWN_BYTES).map(byte => byte.toString(16).padStart(2, '0')).join('');
const shown = value => (Array.isArray(value) ? `x'${hex(value)}${value.length > SHOWN_BYTES ? '…' : ''}'` : String(value));

/** Result table. The node sends the result again after each change, so the rows keep the order of the query. */
class Result {

  constructor(columns) {
    this.arriving = [];
    this.body = h('tbody');
    byId('sql-result').replaceChildren(h('table', {},
      h('caption', { className: 'visually-hidden' }, 'Live result'),
      h('thead', {}, h('tr', {}, ...columns.map(name => h('th', { scope: 'col' }, name)))),
      this.body));
  }

  /** Shows the rows that have arrived, and marks those that are new. */
  show(size) {
    const rows = this.arriving.splice(0).slice(0, MAX_ROWS);
    const before = this.shown;
    this.shown = new Set(rows.map(values => JSON.stringify(values)));
    this.body.replaceChildren(...rows.map(values => h('tr', { className: before && !before.has(JSON.stringify(values)) ? 'fresh' : '' },
      ...values.map(value => h('td', { className: value === null ? 'empty' : '' }, shown(value))))));
    const some = size > MAX_ROWS ? `, first ${MAX_ROWS} shown` : '';
    const changed = before ? `, last changed at ${new Date().toLocaleTimeString('sv')}` : '';
    byId('sql-status').textContent = `Live: ${size === 1 ? '1 row' : size + ' rows'}${some}${changed}.`;
  }
}

function fail(text) {
  const query = byId('query');
  const place = /^line (\d+), column (\d+): /.exec(text);
  if (!place) { byId('sql-error').textContent = text; return; }
  const [, line, column] = place.map(Number);
  const lines = query.value.split('\n');
  byId('sql-error').textContent = `${text}\n\n${lines[line - 1] ?? ''}\n${' '.repeat(column - 1)}^`;
  query.setAttribute('aria-invalid', 'true');
  const start = lines.slice(0, line - 1).reduce((sum, text) => sum + text.length + 1, 0) + column - 1;
  const word = /^\w*/.exec(query.value.slice(start))[0];
  query.focus();
  query.setSelectionRange(start, start + word.length);
}

function onLine(message, status) {
  if (message.columns) result = new Result(message.columns);
  if (message.row) result.arriving.push(message.row[1]);
  if (message.eoq) result.show(message.eoq.rows);
  if (!message.error) return;
  stop();
  byId('sql-status').textContent = '';
  fail(message.error + (status === NOT_LIVE ? '. The console runs this query once if you turn off its live updates.' : ''));
}

/** Puts the query into the address. Back returns to each query that was run, but not to each keystroke. */
function recordQuery() {
  clearTimeout(timer);
  timer = null;
  if (byId('query').value === asked) return;
  record('sql', byId('query').value, asked !== null);
  asked = null;
}

function stop() {
  running?.abort();
  running = null;
  byId('sql-stop').disabled = true;
}

async function run() {
  stop();
  const sql = byId('query').value;
  asked = sql;
  const mine = new AbortController();
  running = mine;
  byId('sql-error').textContent = '';
  byId('query').removeAttribute('aria-invalid');
  byId('sql-result').replaceChildren();
  byId('sql-status').textContent = 'Loading…';
  byId('sql-stop').disabled = false;
  try {
    const { token } = await call('GET', '/api/read-token'); // generated at each start of the node
    // The console's stream has the rows in their order, which the changes of /v1/subscriptions do not tell.
    await stream('/corrosion/api/subscribe', { token, body: sql, signal: mine.signal, onLine });
  } catch (e) {
    if (!mine.signal.aborted) {
      byId('sql-status').textContent = '';
      fail('The node does not respond: ' + e.message);
    }
  }
  if (running === mine) stop();
}

/** Runs queries whose results are updated after each change. */
export function showSql() {
  const submit = () => {
    recordQuery();
    run();
  };
  byId('examples').replaceChildren(...Object.entries(EXAMPLES).map(([name, sql]) => h('button', {
    type: 'button',
    className: 'quiet',
    textContent: name,
    onclick: () => { byId('query').value = sql; submit(); }
  })));
  byId('sql').onsubmit = event => { event.preventDefault(); submit(); };
  byId('query').onkeydown = event => { if (event.key === 'Enter' && (event.ctrlKey || event.metaKey)) submit(); };
  byId('query').oninput = () => { timer ??= setTimeout(recordQuery, ADDRESS_MILLIS); };
  byId('sql-stop').onclick = () => {
    stop();
    byId('sql-status').textContent = 'Stopped.';
    byId('query').focus();
  };
  watch('sql', sql => { // the token can only read, so a link cannot write
    byId('query').value = sql ?? Object.values(EXAMPLES)[0];
    run();
  });
}
