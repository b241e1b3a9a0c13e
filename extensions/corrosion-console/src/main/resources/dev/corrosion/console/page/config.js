import { h, replace } from './dom.js';
import { plural, time } from './format.js';
import { PagedList, table } from './list.js';

const SECRET = /password|secret|token|credential|private|api-?key/i;
const CHANGES_SHOWN = 10;

/** Values that look like secrets are shown on request only, since others may see the screen. */
function value(row) {
  if (row.value === null) return '–';
  if (!SECRET.test(row.key)) return row.value;
  const place = h('span', { tabIndex: -1 }, '•••••• ');
  place.append(h('button', { type: 'button', className: 'quiet small', 'aria-label': 'Show the value of ' + row.key,
    onclick: () => {
      place.replaceChildren(h('span', {}, row.value));
      place.focus();
    } }, 'Show'));
  return place;
}

const application = row => row.application + (row.namespace === 'default' ? '' : ` (${row.namespace})`);
const scope = row => application(row) + (row.profile ? ', ' + row.profile : '');

const ROWS = [
  { title: 'Key', className: 'mono', cell: row => row.key },
  { title: 'Value', className: 'mono wide', cell: value },
  { title: 'Profile', className: 'narrow', cell: row => row.profile || '–' },
  { title: 'Format', className: 'narrow', cell: row => row.format }
];

const group = (open, title, note, content) =>
  h('details', { className: 'group', open }, h('summary', {}, h('b', {}, title), ' ', h('span', { className: 'note' }, note)), content);

/** The rows arrive in the order of their applications. The groups are open if they are the result of a search, or if there is one. */
function applications(rows, searched, paged) {
  const groups = [];
  for (const row of rows) {
    const first = groups.at(-1)?.[0];
    if (first?.namespace === row.namespace && first.application === row.application) groups.at(-1).push(row);
    else groups.push([row]);
  }
  return groups.map(own => group(searched || groups.length === 1, application(own[0]),
    plural(own.length, 'key') + (paged ? ' on this page' : '') + (own[0].application === 'application' ? ', for all applications' : ''),
    table('Configuration of ' + application(own[0]), ROWS, own)));
}

/** The key of a change is that of the row, as a JSON array. */
function named(change) {
  const [namespace, application, profile, key] = JSON.parse(change.row);
  return { ...change, namespace, application, profile, key };
}

const HISTORY = [
  { title: 'Time', cell: change => time(change.at) },
  { title: 'Key', className: 'mono', cell: change => change.key },
  { title: 'Application', cell: scope },
  { title: 'Change', cell: change => (change.deleted ? 'deleted' : 'written') },
  { title: 'Node', cell: change => change.node }
];

/** The changes of the rows that the search finds, the earlier ones on request. */
function changes(all, text) {
  const found = all.map(named).filter(({ namespace, application, profile, key }) =>
    [namespace, application, profile, key].join(' ').toUpperCase().includes(text.toUpperCase()));
  if (found.length === 0) return h('p', { className: 'empty' }, text ? 'None of the latest changes matches.' : 'No changes.');
  const earlier = found.slice(CHANGES_SHOWN);
  return [table('Latest changes', HISTORY, found.slice(0, CHANGES_SHOWN)),
    earlier.length > 0 && group(false, 'Earlier changes', plural(earlier.length, 'key'), table('Earlier changes', HISTORY, earlier))];
}

/** Configuration that applications import, and when it was last changed. */
export function showConfig() {
  const history = h('div');
  const list = new PagedList({
    view: 'config', position: 'after', search: 'Application, profile or key',
    render: ({ rows, next }) => applications(rows, search() !== '', Boolean(next) || list.page > 1),
    shown: answer => replace(history, changes(answer.history, search()))
  });
  const search = () => list.filters.text.trim();
  let loaded = false;
  return {
    element: h('div', {}, h('section', { 'aria-labelledby': 'title' }, h('h1', { id: 'title' }, 'Configuration'), list.element),
      h('section', { 'aria-labelledby': 'history' }, h('h2', { id: 'history' }, 'Latest changes'),
        h('p', { className: 'note' }, 'The last change of each key. Earlier values are not kept.'), history)),
    refresh: async () => {
      if (!loaded) await list.refresh();
      loaded = true;
    }
  };
}
