import './theme.js';
import { byId, call } from './dom.js';
import { showCalls } from './calls.js';
import { showCart } from './cart.js';
import { showCluster } from './cluster.js';
import { connect } from './live.js';
import { showServices } from './services.js';
import { showShop } from './shop.js';
import { showSql } from './sql.js';

document.querySelector('.skip').onclick = event => {
  event.preventDefault(); // the address holds the customer and the query
  byId('main').focus();
};
// A double click is one action, even if the answer to the first click has arrived.
addEventListener('click', event => {
  if (event.detail < 2 || !event.target.closest('button')) return;
  event.preventDefault();
  event.stopPropagation();
}, true);

const me = await call('GET', '/api/whoami');
byId('self').textContent = `${me.name}, process ${me.pid}, port ${me.port}`;
document.title = `${me.name} · Corrosion sample`;
if (me.service !== 'gateway') {
  for (const button of document.querySelectorAll('[data-gateway]')) {
    button.disabled = true;
    button.title = 'Available on the page of the gateway';
  }
}
showCluster(me.node);
showServices();
showCalls(me.service === 'gateway');
showShop();
showCart(me.service === 'gateway');
showSql();
connect();
