import { readAddress, writeAddress } from './address.js';
import { get } from './api.js';
import { h, replace } from './dom.js';
import { count } from './format.js';

const PAUSE_MILLIS = 250;
const MAX_TRAIL = 20; // pages whose positions the address keeps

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
 * List that shows one page at a time, however long it is. Its search, filters and page are in the address.
 *
 * view: name of the data; parameters: further parameters; render(answer): the content; search: label of the search field; filters: names of
 * the parameters that filter() sets; empty: text if there is nothing, even without a search; prefix: of the settings in the address, for a
 * second list in a view; moved(): called when another page or filter is chosen; shown(answer): called with each answer.
 */
export class PagedList {

  constructor({ view, parameters = {}, position = 'from', render, search, filters = [], empty = 'Nothing found.', prefix = '', moved, shown }) {
    Object.assign(this, { view, parameters, position, render, empty, prefix, moved, shown });
    const { settings } = readAddress();
    // Those that were applied. The fields may hold others meanwhile.
    this.filters = Object.fromEntries(['text', ...filters].map(name => [name, settings.get(prefix + name) ?? '']));
    this.trail = settings.getAll(prefix + 'at').slice(-MAX_TRAIL); // positions of the pages before this one, and of this one
    this.page = this.trail.length ? Math.max(Number.parseInt(settings.get(prefix + 'page'), 10) || 0, this.trail.length + 1) : 1;
    const text = h('input', { type: 'search', value: this.filters.text, 'aria-label': search, placeholder: search, autocomplete: 'off', spellcheck: false });
    text.oninput = () => {
      clearTimeout(this.timer);
      // Back skips the states of a search that is being typed.
      this.timer = setTimeout(() => text.isConnected && this.filter({ text: text.value }, !this.filters.text), PAUSE_MILLIS);
    };
    this.content = h('div', { className: 'content' });
    this.status = h('p', { role: 'status', className: 'note' });
    this.back = h('button', { type: 'button', onclick: () => this.previousPage() });
    this.forth = h('button', { type: 'button', onclick: () => this.nextPage() }, 'Next page');
    this.pager = h('div', { className: 'bar pager', hidden: true }, this.back, this.forth);
    this.element = h('div', {}, h('div', { className: 'bar filters' }, search && text), this.status, this.content, this.pager);
  }

  /** Adds a control beside the search field. */
  add(control) {
    this.element.firstChild.append(control);
    return this;
  }

  /** Applies filters, and shows the first page. */
  filter(values, step = true) {
    Object.assign(this.filters, values);
    this.go([], 1, step);
  }

  nextPage() {
    if (this.next) this.go([...this.trail, this.next].slice(-MAX_TRAIL), this.page + 1);
  }

  previousPage() {
    if (this.page > 1) this.go(this.trail.slice(0, -1), this.trail.length > 1 ? this.page - 1 : 1);
  }

  go(trail, page, step = true) {
    Object.assign(this, { trail, page, next: null, moving: true }); // only the answer tells where the page after this one begins
    const settings = Object.entries({ ...this.filters, page: page > 1 && page, at: trail });
    writeAddress(Object.fromEntries(settings.map(([name, value]) => [this.prefix + name, value])), { step });
    this.moved?.();
    this.refresh();
  }

  /** Loads the current page again. An answer to an earlier request is ignored. */
  async refresh() {
    this.request?.abort();
    const mine = new AbortController();
    this.request = mine;
    try {
      this.show(await get(this.view, { ...this.parameters, ...this.filters, [this.position]: this.trail.at(-1) }, mine.signal));
    } catch (e) {
      if (mine.signal.aborted) return;
      if (e.status === 401) throw e;
      this.status.textContent = e.message;
      if (this.moving) this.content.replaceChildren(); // those rows belong to another page or filter
    }
    this.moving = false;
    this.showPager();
  }

  show(answer) {
    this.next = answer.next;
    this.shown?.(answer);
    this.status.textContent = answer.rows.length || this.filters.text || this.page > 1 ? summary(answer, this.page) : this.empty;
    replace(this.content, answer.rows.length ? this.render(answer) : null);
  }

  /** The buttons are only marked as disabled, since a disabled button loses the focus. */
  showPager() {
    this.back.textContent = this.page > 2 && this.trail.length === 1 ? 'First page' : 'Previous page';
    this.back.setAttribute('aria-disabled', this.page === 1);
    this.forth.setAttribute('aria-disabled', !this.next);
    this.pager.hidden = this.page === 1 && !this.next && !this.pager.contains(document.activeElement);
  }
}

function summary({ rows, total, from, next }, page) {
  if (rows.length === 0) return page > 1 ? `Page ${page} is empty.` : 'Nothing found.';
  if (total === undefined) return page > 1 || next ? `Page ${page}, ${count(rows.length)} shown` : `${count(rows.length)} found`;
  return rows.length === total ? `${count(total)} found` : `${count(from + 1)}–${count(from + rows.length)} of ${count(total)}`;
}
