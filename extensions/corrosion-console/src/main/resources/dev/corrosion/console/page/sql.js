import { put, stream } from './api.js';
import { csvLine, save } from './csv.js';
import { h } from './dom.js';
import { count, plural } from './format.js';
import { LiveResult, MAX_LIVE } from './live.js';
import { confirmWrite } from './confirm.js';

const WRITE = /^(?:\s|--.*|\/\*[\s\S]*?\*\/)*(insert|replace|update|delete)\b/i;
const FIRST = 'SELECT name, region, state, software\nFROM corrosion_members\nORDER BY name';

let latest = FIRST; // kept while another view is open

/** Runs SQL: queries whose results follow the database, and changes after a confirmation. */
export function showSql(_node, given) {
  const view = new SqlView(given ?? latest);
  return {
    element: view.element,
    refresh: current => view.permit(current.readOnly),
    stop: () => {
      latest = view.input.value;
      view.stop();
    }
  };
}

class SqlView {

  constructor(sql) {
    this.input = h('textarea', { id: 'query', value: sql, rows: 6, spellcheck: false, autocapitalize: 'off', 'aria-describedby': 'sql-help sql-error' });
    this.error = h('pre', { id: 'sql-error', role: 'alert' });
    this.status = h('p', { role: 'status', className: 'result', id: 'sql-status' });
    this.result = h('div', { id: 'sql-result' });
    this.live = h('input', { type: 'checkbox', checked: true });
    this.stopping = h('button', { type: 'button', disabled: true, id: 'sql-stop', onclick: () => {
      this.stop();
      this.status.textContent = 'Stopped. ' + this.status.textContent;
    } }, 'Stop');
    this.exporting = h('button', { type: 'button', id: 'sql-export', onclick: () => this.export() }, 'Export CSV');
    this.mode = h('p', { className: 'note', id: 'sql-mode' });
    const form = h('form', { id: 'sql' }, h('label', { htmlFor: 'query' }, 'Statement'), this.input,
      h('div', { className: 'bar' }, h('button', { className: 'primary' }, 'Run'), this.stopping, this.exporting,
        h('label', { className: 'check' }, this.live, ' Live updates')),
      h('p', { className: 'note', id: 'sql-help' }, 'Ctrl+Enter runs the statement on the local replica.'),
      this.mode, this.error);
    form.onsubmit = event => {
      event.preventDefault();
      this.run();
    };
    this.input.onkeydown = event => {
      if (event.key === 'Enter' && (event.ctrlKey || event.metaKey)) this.run();
    };
    this.element = h('section', { 'aria-labelledby': 'title' }, h('h1', { id: 'title' }, 'SQL'), form, this.status, this.result);
  }

  permit(readOnly) {
    this.readOnly = readOnly;
    this.mode.textContent = readOnly ? `Read-only: ${readOnly}.` : 'INSERT, UPDATE and DELETE require confirmation.';
  }

  stop() {
    this.running?.abort();
    this.running = null;
    this.stopping.disabled = true;
  }

  begin() {
    this.stop();
    this.error.textContent = '';
    this.input.removeAttribute('aria-invalid');
    this.status.textContent = 'Loading…';
    this.stopping.disabled = false;
    this.running = new AbortController();
    return this.running;
  }

  async run() {
    const mine = this.begin();
    try {
      if (WRITE.test(this.input.value)) await this.write();
      else await this.read(mine);
    } catch (e) {
      if (!mine.signal.aborted) this.fail(e.message);
    }
    if (this.running === mine) this.stop();
  }

  async read(mine) {
    const live = this.live.checked;
    let result = null;
    let ended = false;
    this.result.replaceChildren();
    await stream(live ? 'subscribe' : 'query', this.input.value, mine.signal, message => {
      if (message.error) throw new Error(message.error);
      if (message.columns) result = new LiveResult(this.result, this.status, message.columns);
      if (message.row) result.put(message.row[0], message.row[1], false);
      if (message.change) result.change(message.change);
      if (message.eoq) ended = true;
      if (message.eoq) result.end(live ? 'Live' : 'Done');
      if (result.rows.size + result.waiting.size > MAX_LIVE) {
        result.end(`Stopped after ${count(MAX_LIVE)} rows; add a condition or LIMIT. A CSV export can hold more rows`);
        mine.abort();
      }
    });
    if (live && ended) result.end('The node closed the subscription. Last result');
  }

  async write() {
    if (this.readOnly) throw new Error(`This console is read-only for you: ${this.readOnly}.`);
    const sql = this.input.value;
    const { rows } = await put('write', {}, sql);
    this.status.textContent = `This would change ${plural(rows, 'row')}. Nothing has been written yet.`;
    if (rows === 0 || !await confirmWrite(sql, rows)) return;
    const answer = await put('write', { rows }, sql);
    this.status.textContent = answer.committed ? `Done: ${plural(rows, 'row')} changed.`
      : `Nothing was written: the statement now affects ${plural(answer.rows, 'row')} instead of ${count(rows)}. Run it again.`;
  }

  /** Shows an error. If it names a place in the statement, that is selected. */
  fail(message) {
    this.status.textContent = '';
    this.error.textContent = message;
    const place = /line (\d+), column (\d+): /.exec(message);
    if (!place) return;
    const lines = this.input.value.split('\n');
    const start = lines.slice(0, place[1] - 1).join('\n').length + (place[1] > 1 ? 1 : 0) + Number(place[2]) - 1;
    this.input.setAttribute('aria-invalid', 'true');
    this.input.focus();
    this.input.setSelectionRange(start, start + (/^\w*/.exec(this.input.value.slice(start))[0].length || 1));
  }

  async export() {
    const mine = this.begin();
    const parts = [];
    let rows = 0;
    let failure = null;
    try {
      await stream('query', this.input.value, mine.signal, message => {
        if (message.columns) parts.push(csvLine(message.columns));
        if (message.row) {
          parts.push(csvLine(message.row[1]));
          rows++;
        }
        failure = message.error ?? failure;
        if (rows % 1000 === 0) this.status.textContent = `Reading: ${plural(rows, 'row')}…`;
      });
      if (rows === 0 && failure) throw new Error(failure);
      save('corrosion.csv', parts);
      this.status.textContent = failure ? `The file is incomplete, with ${plural(rows, 'row')}: ${failure}.` : `Exported ${plural(rows, 'row')}.`;
    } catch (e) {
      if (!mine.signal.aborted) this.fail(e.message);
    }
    if (this.running === mine) this.stop();
  }
}
