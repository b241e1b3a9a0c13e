import { replace } from './dom.js';
import { plural } from './format.js';
import { rowElement, rowTable } from './rows.js';

/** Maximum number of rows in the table. More are counted, but not shown. */
const MAX_SHOWN = 500;

/** Maximum number of rows that are followed. */
export const MAX_LIVE = 5000;

/** Result of a query that changes. Changes are drawn together, once for each frame. */
export class LiveResult {

  constructor(place, status, columns) {
    this.status = status;
    this.rows = new Map(); // element by row number, or null for a row that is not shown
    this.shown = 0;
    this.changes = 0;
    this.waiting = new Map(); // changed values by row number; null for a deleted row
    this.done = false;
    const element = rowTable('Result', columns, []);
    this.body = element.querySelector('tbody');
    replace(place, element);
  }

  put(number, values, changed) {
    this.waiting.set(number, { values, changed });
    this.draw();
  }

  change([type, number, values]) {
    this.changes++;
    this.put(number, type === 'delete' ? null : values, true);
  }

  /** The rows have arrived; only changes follow, if any. */
  end(text) {
    this.done = text;
    this.draw();
  }

  draw() {
    this.frame ??= requestAnimationFrame(() => {
      this.frame = null;
      for (const [number, { values, changed }] of this.waiting) this.update(number, values, changed);
      this.waiting.clear();
      this.say();
    });
  }

  update(number, values, changed) {
    const old = this.rows.get(number);
    if (values === null) {
      old?.remove();
      if (old) this.shown--;
      this.rows.delete(number);
      return;
    }
    const isNew = !this.rows.has(number);
    const row = old || (isNew && this.shown < MAX_SHOWN) ? rowElement(values, changed ? 'fresh' : '') : null;
    if (old) old.replaceWith(row);
    else if (row) {
      this.body.append(row);
      this.shown++;
    }
    this.rows.set(number, row);
  }

  say() {
    const size = this.rows.size;
    this.status.textContent = (this.done || 'Loading') + ': ' + plural(size, 'row')
      + (size > this.shown ? `, ${this.shown} shown` : '') + (this.changes ? `, ${plural(this.changes, 'change')} since` : '') + '.';
  }
}
