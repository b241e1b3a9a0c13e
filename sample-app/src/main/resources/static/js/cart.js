import { record, watch } from './address.js';
import { byId, call, h } from './dom.js';

const TIMEOUT_MILLIS = 10_000;

let source;
let retry;
let followed;

const say = text => { byId('cart-result').textContent = text; };
const path = customer => '/orders/carts/' + encodeURIComponent(customer);

/** Follows the live query of one customer, in place of the former one. Null closes the cart. */
function follow(customer) {
  clearTimeout(retry);
  source?.close();
  followed = customer;
  byId('cart-items').replaceChildren();
  say(customer ? 'Opening the cart…' : 'No cart is open.');
  if (!customer) return;
  source = new EventSource(path(customer) + '/live');
  source.onmessage = message => {
    const items = JSON.parse(message.data);
    say(items.length ? `The cart of ${customer} has:` : `The cart of ${customer} is empty.`);
    byId('cart-items').replaceChildren(...items.map(row => h('li', {}, `${row.quantity} ${row.item}`)));
  };
  source.onerror = () => {
    say('The cart is not available. Reconnecting…');
    byId('cart-items').replaceChildren();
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
export function showCart(isGateway) {
  const fields = byId('cart').elements;
  byId('cart').onsubmit = event => {
    event.preventDefault();
    if (fields.customer.value !== followed) follow(fields.customer.value);
    record('customer', followed, true);
    if (event.submitter === byId('cart-put')) put(fields);
  };
  byId('cart').onkeydown = event => {
    if (event.key !== 'Enter' || ![fields.product, fields.quantity].includes(event.target)) return;
    event.preventDefault(); // the browser would choose the first button, which only opens the cart
    byId('cart-put').click();
  };
  watch('customer', customer => {
    fields.customer.value = customer ?? fields.customer.defaultValue;
    follow(isGateway && fields.customer.validity.valid ? customer : null);
  });
}
