import { byId, call, h } from './dom.js';

const TIMEOUT_MILLIS = 10_000;

let source;
let retry;
let followed;

const say = text => { byId('cart-result').textContent = text; };
const path = customer => '/orders/carts/' + encodeURIComponent(customer);

/** Follows the live query of one customer, in place of the former one. */
function follow(customer) {
  clearTimeout(retry);
  source?.close();
  followed = customer;
  source = new EventSource(path(customer) + '/live');
  source.onmessage = message => {
    const items = JSON.parse(message.data);
    say(items.length ? `The cart of ${customer} has:` : `The cart of ${customer} is empty.`);
    byId('cart-items').replaceChildren(...items.map(row => h('li', {}, `${row.quantity} ${row.item}`)));
  };
  source.onerror = () => {
    say('The cart is not available. Reconnecting…');
    if (source.readyState === EventSource.CLOSED) retry = setTimeout(follow, 1000, customer);
  };
}

async function put({ customer, product, quantity }) {
  try {
    await call('PUT', `${path(customer.value)}/${product.value}`, { quantity: quantity.valueAsNumber }, AbortSignal.timeout(TIMEOUT_MILLIS));
  } catch (e) {
    say(e.name === 'TimeoutError'
      ? 'The change got no answer. If this page is open three times or more, close a tab: a browser allows only six connections to a server.'
      : 'Failed to change the cart: ' + e.message);
  }
}

/** Handles the form of the cart. Only the live query shows items, also those that this page has put in. */
export function showCart() {
  byId('cart').onsubmit = event => {
    event.preventDefault();
    const fields = event.target.elements;
    if (fields.customer.value !== followed) {
      say('Opening the cart…');
      byId('cart-items').replaceChildren();
      follow(fields.customer.value);
    }
    if (event.submitter === byId('cart-put')) put(fields);
  };
}
