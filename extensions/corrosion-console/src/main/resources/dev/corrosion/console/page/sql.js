import { readAddress, writeAddress } from './address.js';
import { put, stream } from './api.js';
import { h } from './dom.js';
import { exportCsv } from './export.js';
import { count, plural } from './format.js';
import { LiveResult } from './live.js';
import { confirmWrite } from './confirm.js';

const WRITE = /^(?:\s|--[^\n]*\n|\/\*(?:[^*]|\*(?!\/))*\*\/)*(insert|replace|update|delete)\b/i;
const FIRST = 'SELECT name, region, state, software\nFROM corrosion_members\nORDER BY name';
const NOT_LIVE = 422; // status for a query that can be run, but not followed
const TURN_OFF = '. Turn off “Live updates” to run the query once.';
const MAX_READ = 5000; // rows of a result that is not live
const MAX_IN_ADDRESS = 100_000; // characters of a statement; browsers limit the length of an address
const ADDRESS_MILLIS = 400; // and how often a page may change it

let latest = FIRST; // kept while another view is open

/** Runs SQL: queries whose results follow the database, and changes after a confirmation. */
export function showSql(_node, given) {
  const { settings } = readAddress();
  const view = new SqlView(given ?? latest, settings.get('live') !== 'off');
  // A link may come from anybody. It is only ever sent as a query, which cannot write.
  if (given && settings.has('run') && !WRITE.test(given)) view.query(given);
  else if (view.input.value !== FIRST) view.record();
  return {
    element: view.element,
    refresh: current => view.permit(current.readOnly),
    stop: () => {
      latest = view.input.value;
      view.input.onchange = null; // the address is now that of another view
      clearTimeout(view.timer);
      view.stop();
    }
  };
}

class SqlView {

  constructor(sql, live) {
    this.input = h('textarea', { id: 'query', value: sql, rows: 6, spellcheck: false, autocapitalize: 'off', 'aria-describedby': 'sql-help sql-error' });
    this.error = h('pre', { id: 'sql-error', role: 'alert' });
    this.status = h('p', { role: 'status', className: 'result', id: 'sql-status' });
    this.exported = h('span', { role: 'status', id: 'sql-exported' });
    this.result = h('div', { id: 'sql-result' });
    this.live = h('input', { type: 'checkbox', checked: live, onchange: () => {
      if (this.asked !== undefined) this.query(this.asked);
      this.record();
    } });
    this.stopping = h('button', { type: 'button', disabled: true, id: 'sql-stop', onclick: () => this.stop() }, 'Stop');
    this.mode = h('p', { className: 'note', id: 'sql-mode' });
    const form = h('form', { id: 'sql' }, h('label', { htmlFor: 'query' }, 'Statement'), this.input,
      h('div', { className: 'bar' }, h('button', { className: 'primary' }, 'Run'), this.stopping,
        h('button', { type: 'button', id: 'sql-export', onclick: () => this.export() }, 'Export CSV'),
        h('label', { className: 'check' }, this.live, ' Live updates'), this.exported),
      h('p', { className: 'note', id: 'sql-help' }, 'Ctrl+Enter runs the statement on the local replica.'),
      this.mode, this.error);
    form.onsubmit = event => {
      event.preventDefault();
      this.run();
    };
    this.input.onkeydown = event => {
      if (event.key === 'Enter' && (event.ctrlKey || event.metaKey)) this.run();
    };
    this.input.oninput = () => { this.timer ??= setTimeout(() => this.record(), ADDRESS_MILLIS); };
    this.input.onchange = () => this.record();
    this.element = h('section', { 'aria-labelledby': 'title' }, h('h1', { id: 'title' }, 'SQL'), form, this.status, this.result);
    this.tasks = {}; // what aborts the running statement, and the running export
  }

  permit(readOnly) {
    this.readOnly = readOnly;
    this.mode.textContent = readOnly ? `Read-only: ${readOnly}.` : 'INSERT, UPDATE and DELETE require confirmation.';
  }

  /** Puts the statement into the address. Back returns to each query that was run, but not to each keystroke. */
  record() {
    clearTimeout(this.timer);
    this.timer = null;
    const sql = this.input.value;
    const { names: [, before], settings } = readAddress();
    writeAddress({ live: this.live.checked ? '' : 'off', run: sql === this.asked }, {
      names: ['sql', sql.length > MAX_IN_ADDRESS ? '' : sql],
      step: settings.has('run') && sql !== before
    });
  }

  stop() {
    for (const task of Object.values(this.tasks)) task.abort();
  }

  /** Runs work in place of an earlier task of its kind. Calls ended() if it fails or is stopped, unless another has replaced it. */
  async start(kind, work, ended) {
    this.tasks[kind]?.abort();
    const mine = new AbortController();
    this.tasks[kind] = mine;
    this.error.textContent = '';
    this.input.removeAttribute('aria-invalid');
    this.stopping.disabled = false;
    try {
      await work(mine.signal);
    } catch (e) {
      if (this.tasks[kind] === mine) ended();
      if (!mine.signal.aborted) this.fail(e.message);
    }
    mine.abort(); // ends a response that was not read to its end
    if (this.tasks[kind] === mine) delete this.tasks[kind];
    if (Object.keys(this.tasks).length > 0) return;
    if (document.activeElement === this.stopping) this.input.focus();
    this.stopping.disabled = true;
  }

  run() {
    const sql = this.input.value;
    this.exported.textContent = '';
    if (WRITE.test(sql)) this.change(sql);
    else this.query(sql);
    this.record();
  }

  query(sql) {
    const live = this.live.checked;
    let result = null;
    this.asked = sql;
    this.result.replaceChildren();
    this.status.textContent = 'Loading…';
    this.start('statement', async signal => {
      await stream(live ? 'subscribe' : 'query', sql, signal, message => {
        if (message.columns) result = new LiveResult(this.result, message.columns);
        if (message.row) result.add(message.row[1]);
        if (message.error && live) throw new Error(message.error + TURN_OFF);
        if (!message.eoq && !message.error && result.arrived <= MAX_READ) return;
        result?.draw(message.eoq?.rows);
        if (!message.eoq) throw new Error(message.error ?? `The result has more than ${count(MAX_READ)} rows: add a condition or LIMIT. A CSV export can hold more.`);
        this.status.textContent = result.describe(live ? 'Live' : 'Done');
      }).catch(e => { throw e.status === NOT_LIVE ? new Error(e.message + TURN_OFF) : e; });
      if (live) throw new Error('The node has ended the updates. Run the query again.');
    }, () => { this.status.textContent = result?.describe('Stopped') ?? ''; });
  }

  change(sql) {
    this.asked = undefined;
    this.result.replaceChildren();
    this.status.textContent = 'Loading…';
    this.start('statement', async signal => {
      if (this.readOnly) throw new Error(`This console is read-only for you: ${this.readOnly}.`);
      const { rows } = await put('write', {}, sql);
      signal.throwIfAborted();
      this.status.textContent = `This would change ${plural(rows, 'row')}. Nothing has been written yet.`;
      if (rows === 0 || !await confirmWrite(sql, rows)) return;
      const answer = await put('write', { rows }, sql);
      this.status.textContent = answer.committed ? `Done: ${plural(rows, 'row')} changed.`
        : `Nothing was written: the statement now affects ${plural(answer.rows, 'row')} instead of ${count(rows)}. Run it again.`;
    }, () => { this.status.textContent = ''; });
  }

  export() {
    const say = text => { this.exported.textContent = text; };
    this.start('export', signal => {
      if (WRITE.test(this.input.value)) throw new Error('Only the result of a query can be exported.');
      return exportCsv(this.input.value, signal, say);
    }, () => say('Nothing was exported.'));
  }

  /** Shows an error. If it names a place in the statement, that is selected. */
  fail(message) {
    this.error.textContent = message;
    const place = /line (\d+), column (\d+): /.exec(message);
    if (!place) return;
    const lines = this.input.value.split('\n');
    const start = lines.slice(0, place[1] - 1).join('\n').length + (place[1] > 1 ? 1 : 0) + Number(place[2]) - 1;
    this.input.setAttribute('aria-invalid', 'true');
    this.input.focus();
    this.input.setSelectionRange(start, start + (/^\w*/.exec(this.input.value.slice(start))[0].length || 1));
  }
}
