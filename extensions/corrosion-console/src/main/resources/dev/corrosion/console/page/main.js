import './theme.js';
import { readAddress, writeAddress } from './address.js';
import { get, hasToken, setToken } from './api.js';
import { byId, h } from './dom.js';
import { plural, upper } from './format.js';
import { showConfig } from './config.js';
import { showInstances, showServices } from './services.js';
import { showListener, showListeners } from './listeners.js';
import { showMember, showMembers } from './members.js';
import { showOverview } from './overview.js';
import { showRows, showTables } from './tables.js';
import { showSql } from './sql.js';
import { showSubscriptions } from './subscriptions.js';

const REFRESH_MILLIS = 5000;

/** Each view returns its element, and functions to refresh it and to end it, if it needs them. */
const VIEWS = {
  overview: showOverview,
  members: showMembers,
  member: showMember,
  services: showServices,
  instances: showInstances,
  tables: showTables,
  rows: showRows,
  listeners: showListeners,
  listener: showListener,
  sql: showSql,
  subscriptions: showSubscriptions,
  config: showConfig
};

const PARENTS = { member: 'members', instances: 'services', rows: 'tables', listener: 'listeners' };

let node = null; // latest answer about the node
let current = {};
let timer = null;

/** Whether another token could help: it is missing, unknown, or does not permit to open the page. */
const needsToken = error => error.status === 401 || (error.status === 403 && hasToken() && !node);

/** Shows a failure, or asks for the token if that is what is missing. */
function fail(error) {
  byId('problem').textContent = needsToken(error) ? '' : error.message;
  if (!needsToken(error)) return;
  current.stop?.();
  current = {};
  byId('view').replaceChildren();
  byId('views').hidden = true;
  byId('login').hidden = false;
  const reason = error.message.replace(/: send the header .*/, ''); // that advice is for programs
  byId('login-reason').textContent = hasToken() ? `This token is not valid: ${reason}.` : upper(reason) + '.';
  setToken(null);
  offerLogin(error.login);
}

/** Offers the page on which the application itself gives out a token, as the sample does. That page gets the way back after its #. */
function offerLogin(path) {
  const page = path && new URL(path, location.href);
  const button = byId('login-application');
  button.hidden = page?.origin !== location.origin;
  button.onclick = () => location.replace(`${page.origin}${page.pathname}#${location.pathname}${location.hash}`);
  (button.hidden ? byId('token') : button).focus();
}

function showNode() {
  const problems = node.attention.filter(item => item.level === 'problem').length;
  document.title = `${problems ? `(${problems}) ` : ''}${node.name} · Corrosion`;
  byId('self').replaceChildren(h('span', {}, `${node.name}, ${node.address}`));
  byId('problems').textContent = problems ? `(${plural(problems, 'problem')})` : '';
  showDatabases();
  byId('forget').hidden = !hasToken();
  byId('login').hidden = true;
  byId('views').hidden = false;
  for (const item of document.querySelectorAll('[data-needs]')) item.hidden = !node.views.includes(item.dataset.needs);
}

/** Offers the databases of the node, if it has named ones. Each has a page of its own. */
function showDatabases() {
  const choice = byId('database');
  if (!node.namedDatabases || !choice.hidden) return;
  const root = node.shownDatabase === 'global' ? './' : '../../';
  choice.append(...['global', ...node.namedDatabases].map(name => h('option', { value: name }, 'Database ' + name)));
  choice.value = node.shownDatabase;
  choice.hidden = false;
  choice.onchange = () => {
    const name = choice.value;
    choice.value = node.shownDatabase; // the browser may show this page again
    location.assign(name === 'global' ? root : `${root}databases/${name}/`);
  };
}

/** Gets the state of the node and refreshes the view. Pauses while nobody looks. */
async function refresh() {
  clearTimeout(timer);
  if (document.hidden) return;
  try {
    node = await get('node');
    byId('problem').textContent = '';
    showNode();
    if (current.element) await current.refresh?.(node);
    else await open();
    timer = setTimeout(refresh, REFRESH_MILLIS);
  } catch (error) {
    if (!needsToken(error)) timer = setTimeout(refresh, REFRESH_MILLIS);
    fail(error);
  }
}

/** A node that refuses clients cannot list services, and its overview says why. */
const firstView = () => (node.available && node.views.includes('services') ? 'services' : 'overview');

/** Opens the view that the address names. */
async function open() {
  const [name = '', ...parameters] = readAddress().names;
  const view = Object.hasOwn(VIEWS, name) ? name : firstView();
  if (view !== name) writeAddress({}, { names: [view] });
  for (const link of byId('views').querySelectorAll('a')) {
    if (link.hash === '#' + (PARENTS[view] ?? view)) link.setAttribute('aria-current', 'page');
    else link.removeAttribute('aria-current');
  }
  current.stop?.();
  current = VIEWS[view](node, ...parameters);
  byId('view').replaceChildren(current.element);
  await current.refresh?.(node);
}

addEventListener('hashchange', async () => {
  if (!node) return;
  try {
    await open();
    byId('main').focus({ preventScroll: true });
    scrollTo(0, 0);
  } catch (error) {
    fail(error);
  }
});
document.addEventListener('visibilitychange', refresh);
// A double click is one action, even if the first click has put another button in its place. People do click fast to turn pages.
addEventListener('click', event => {
  if (event.detail < 2 || !event.target.closest('button') || event.target.closest('.pager')) return;
  event.preventDefault();
  event.stopPropagation();
}, true);
document.querySelector('.skip').onclick = event => {
  event.preventDefault(); // the address names the view
  byId('main').focus();
};
byId('login').onsubmit = event => {
  event.preventDefault();
  setToken(byId('token').value.trim());
  byId('token').value = '';
  refresh();
};
byId('forget').onclick = () => {
  setToken(null);
  location.reload();
};
refresh();
