import { put } from './api.js';
import { confirm } from './confirm.js';
import { h } from './dom.js';
import { plural, time } from './format.js';
import { PagedList, table } from './list.js';

const TABLE = 'corrosion_failed_deliveries';

const literal = text => `'${text.replaceAll("'", "''")}'`;

/** What an operator can do. Each becomes a statement that is tried first, and written after a confirmation. */
const ACTIONS = {
  retry: {
    label: 'Retry', all: 'Retry all', sql: where => `UPDATE ${TABLE} SET retry = 1 ${where}`,
    title: rows => `Retry ${plural(rows, 'change')}?`,
    help: 'One instance calls the listener again. A change that uses up its attempts again returns to this list.',
    done: rows => `${plural(rows, 'change')} queued for retry.`
  },
  forget: {
    label: 'Forget', all: 'Forget all', sql: where => `DELETE FROM ${TABLE} ${where}`, danger: true,
    title: rows => `Forget ${plural(rows, 'change')}?`,
    help: 'The listener is not called again unless the row changes again. This cannot be undone.',
    done: rows => `${plural(rows, 'change')} forgotten.`
  }
};

/** Changes that a listener has given up, with buttons to deliver them again or to forget them. */
export class FailedChanges {

  constructor(listener) {
    this.listener = listener;
    this.result = h('p', { role: 'status', className: 'result', tabIndex: -1 });
    this.reason = h('p', { className: 'note' });
    this.all = h('div', { className: 'bar' }, Object.values(ACTIONS).map(action => this.button(action, action.all)));
    this.list = new PagedList({
      view: 'failures', position: 'after', search: 'Key, error or payload', parameters: { listener },
      empty: 'No failed deliveries.', render: ({ rows }) => table('Failed deliveries', this.columns(), rows)
    });
    this.element = h('div', {}, h('h2', {}, 'Failed deliveries'), this.reason, this.all, this.result, this.list.element);
  }

  columns() {
    return [
      { title: 'Row key', className: 'mono', cell: row => row.key },
      { title: 'Error and payload', className: 'mono wide', cell: row => h('div', {}, row.error, h('small', {}, row.content)) },
      { title: 'Failed at', className: 'time', cell: row => h('div', {}, row.at && time(row.at),
        h('small', {}, `${row.change}, ${plural(row.attempts, 'attempt')}`)) },
      { title: 'Action', cell: row => (row.retry ? 'retry pending' : h('div', { className: 'actions' },
        Object.values(ACTIONS).map(action => this.button(action, action.label, row.key)))) }
    ];
  }

  /** @param key row that the button is about; undefined for all */
  button(action, label, key) {
    return h('button', {
      type: 'button', className: key === undefined ? '' : 'small', disabled: Boolean(this.readOnly), 'data-key': label + key,
      'aria-label': key === undefined ? null : `${label}: ${key}`, onclick: () => this.run(action, key)
    }, label);
  }

  async refresh({ readOnly }) {
    this.readOnly = readOnly;
    this.reason.textContent = readOnly ? `Read-only: ${readOnly}.` : '';
    for (const button of this.all.children) button.disabled = Boolean(readOnly);
    await this.load();
  }

  async load() {
    await this.list.refresh();
    this.all.hidden = !this.list.content.hasChildNodes() && !this.list.filters.text && this.list.page === 1;
  }

  async run(action, key) {
    if (this.busy) return;
    this.busy = true;
    const sql = action.sql(`WHERE listener = ${literal(this.listener)}${key === undefined ? ' AND retry = 0' : ` AND row_key = ${literal(key)}`}`);
    try {
      const { rows } = await put('write', {}, sql);
      if (rows === 0) this.result.textContent = 'No matching failed deliveries remain.';
      else if (await confirm(sql, { ...action, title: action.title(rows) })) {
        const { committed } = await put('write', { rows }, sql);
        this.result.textContent = committed ? action.done(rows) : 'Nothing was written, because the failed deliveries have changed. Try again.';
      }
      await this.load();
      this.result.focus(); // the button may be gone
    } catch (e) {
      this.result.textContent = e.message;
    }
    this.busy = false;
  }
}
