import { get } from './api.js';
import { h, replace } from './dom.js';
import { count } from './format.js';

const PAUSE_MILLIS = 250;

/** Table whose cells become lines with a label on small screens. The roles keep its meaning for screen readers there. */
export function table(caption, columns, rows) {
  const cell = (column, row) => {
    const content = column.cell(row);
    const className = `${column.className ?? ''}${content === '' || content === '–' ? ' blank' : ''}`;
    return h('td', { role: 'cell', 'data-label': column.title, className }, h('div', {}, content));
  };
  return h('table', { role: 'table', className: 'list' },
    h('caption', { className: 'visually-hidden' }, caption),
    h('thead', { role: 'rowgroup' }, h('tr', { role: 'row' }, columns.map(column =>
      h('th', { role: 'columnheader', scope: 'col', className: column.className ?? '' }, column.title)))),
    h('tbody', { role: 'rowgroup' }, rows.map(row => h('tr', { role: 'row' }, columns.map(column => cell(column, row))))));
}

/**
 * List that shows one page at a time, however long it is.
 *
 * view: name of the data; parameters(): further parameters; render(answer): the content; filter: label of the search field; empty: text
 * if there is nothing, even without a search.
 */
export class PagedList {

  constructor({ view, parameters = () => ({}), position = 'from', render, filter, empty = 'Nothing found.' }) {
    Object.assign(this, { view, parameters, position, render, empty });
    this.earlier = []; // positions of the pages before this one
    this.at = '';
    this.text = h('input', { type: 'search', 'aria-label': filter, placeholder: filter, autocomplete: 'off', spellcheck: false });
    this.text.oninput = () => {
      clearTimeout(this.timer);
      this.timer = setTimeout(() => this.restart(), PAUSE_MILLIS);
    };
    this.content = h('div', { className: 'content' });
    this.status = h('p', { role: 'status', className: 'note' });
    this.back = h('button', { type: 'button', disabled: true, onclick: () => this.go(this.earlier.pop()) }, 'Previous page');
    this.forth = h('button', { type: 'button', disabled: true, onclick: () => {
      this.earlier.push(this.at);
      this.go(this.next);
    } }, 'Next page');
    this.pager = h('div', { className: 'bar pager', hidden: true }, this.back, this.forth);
    this.element = h('div', {}, h('div', { className: 'bar filters' }, filter && this.text), this.status, this.content, this.pager);
  }

  /** Adds a control beside the search field. */
  add(control) {
    this.element.firstChild.append(control);
    return this;
  }

  restart() {
    this.earlier = [];
    return this.go('');
  }

  async go(position) {
    this.at = position;
    await this.refresh();
  }

  /** Loads the current page again. An answer to an earlier request is ignored. */
  async refresh() {
    this.request?.abort();
    const mine = new AbortController();
    this.request = mine;
    try {
      const answer = await get(this.view,
        { ...this.parameters(), text: this.text.value, [this.position]: this.at }, mine.signal);
      this.show(answer);
    } catch (e) {
      if (mine.signal.aborted) return;
      if (e.status === 401) throw e;
      this.status.textContent = e.message;
    }
  }

  show(answer) {
    this.next = answer.next;
    this.back.disabled = this.earlier.length === 0;
    this.forth.disabled = !answer.next;
    this.pager.hidden = this.back.disabled && this.forth.disabled;
    this.status.textContent = answer.rows.length || this.text.value ? summary(answer, this.earlier.length) : this.empty;
    replace(this.content, answer.rows.length ? this.render(answer) : null);
  }
}

function summary({ rows, total, from }, page) {
  if (rows.length === 0) return 'Nothing found.';
  if (total === undefined) return page || rows.length === 100 ? `Page ${page + 1}, ${count(rows.length)} shown` : `${count(rows.length)} found`;
  return rows.length === total ? `${count(total)} found` : `${count(from + 1)}–${count(from + rows.length)} of ${count(total)}`;
}
