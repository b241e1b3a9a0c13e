import { replace } from './dom.js';
import { plural, time } from './format.js';
import { rowElement, rowTable } from './rows.js';

/** Maximum number of rows in the table. More are counted, but not shown. */
const MAX_SHOWN = 500;

/** Result of a query. If it is live, the node sends it again after each change, so the rows keep the order of the query. */
export class LiveResult {

  constructor(place, columns) {
    this.arriving = [];
    this.arrived = 0;
    this.size = null;
    const element = rowTable('Result', columns, []);
    this.body = element.querySelector('tbody');
    replace(place, element);
  }

  add(values) {
    if (this.arrived++ < MAX_SHOWN) this.arriving.push(values);
  }

  /** Shows the rows that have arrived, and marks those that are new. The size counts rows that were not sent, too. */
  draw(size = this.arrived) {
    const before = this.shown;
    const keys = this.arriving.map(values => JSON.stringify(values));
    this.body.replaceChildren(...this.arriving.map((values, i) => rowElement(values, before && !before.has(keys[i]) ? 'fresh' : '')));
    Object.assign(this, { shown: new Set(keys), size, changedAt: before && Date.now(), arriving: [], arrived: 0 });
  }

  /** Returns a sentence about the rows in the table, which begins with the state of the query. */
  describe(state) {
    if (this.size === null) return state + '.';
    return `${state}: ${plural(this.size, 'row')}` + (this.size > MAX_SHOWN ? `, ${MAX_SHOWN} shown` : '')
      + (this.changedAt ? `, last changed at ${time(this.changedAt)}` : '') + '.';
  }
}
