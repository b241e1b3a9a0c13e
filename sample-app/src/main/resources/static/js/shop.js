import { byId, call, h } from './dom.js';
import { on } from './live.js';

const TIMEOUT_MILLIS = 10_000;

let stock = new Map();
let ordering = false;
let unconfirmed = null; // the latest order, until it is known to be placed

const say = text => { byId('shop-result').textContent = text; };

async function order({ product, quantity }) {
  if (ordering) return;
  ordering = true;
  const wanted = { item: product.value, quantity: quantity.valueAsNumber };
  // The client chooses the ID, and keeps it after a failure, so that a repeated request does not create a second order.
  if (unconfirmed?.item !== wanted.item || unconfirmed.quantity !== wanted.quantity) unconfirmed = { ...wanted, id: crypto.randomUUID() };
  say('Ordering…');
  try {
    const done = await call('PUT', '/orders/' + unconfirmed.id, wanted, AbortSignal.timeout(TIMEOUT_MILLIS));
    unconfirmed = null;
    say(`${done.quantity} ${done.item}, taken by ${done.takenBy}.`);
  } catch (e) {
    say(e.name === 'TimeoutError' ? 'The order got no answer. Order again; it is not placed twice.' : 'Failed to place the order: ' + e.message);
  }
  ordering = false;
}

async function race(item) {
  try {
    const counts = await call('POST', '/api/races/' + encodeURIComponent(item));
    say(counts.map(count => `${count.countedBy} counted ${count.quantity}`).join(', ') + '. The table adds them up.');
  } catch (e) {
    say('Failed to count: ' + e.message);
  }
}

/** Shows stock and orders, and handles the order form. */
export function showShop() {
  on('stock', rows => {
    const before = stock;
    stock = new Map(rows.map(row => [row.item, JSON.stringify(row)]));
    byId('stock').replaceChildren(...rows.map(row => h('tr', {
      className: before.size && before.get(row.item) !== stock.get(row.item) ? 'fresh' : ''
    },
    h('th', { scope: 'row' }, row.item),
    h('td', { className: 'number' }, String(row.onHand)),
    h('td', { className: 'number' }, row.counted == null ? '–' : String(row.counted)),
    h('td', {}, row.countedBy || '–'))));
  });
  on('orders', rows => byId('orders').replaceChildren(...(rows.length
    ? rows.map(row => h('tr', {},
      h('th', { scope: 'row' }, row.item),
      h('td', { className: 'number' }, String(row.quantity)),
      h('td', {}, row.takenBy),
      h('td', { className: row.shippedBy ? '' : 'empty' }, row.shippedBy ?? 'not shipped yet')))
    : [h('tr', {}, h('td', { colSpan: 4, className: 'empty' }, 'No orders yet.'))])));
  byId('order').onsubmit = event => {
    event.preventDefault();
    order(event.target.elements);
  };
  byId('race').onclick = () => race(byId('order').elements.product.value);
}
