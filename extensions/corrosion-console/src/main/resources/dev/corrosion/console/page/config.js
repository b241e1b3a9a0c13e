import { h, replace } from './dom.js';
import { time } from './format.js';
import { PagedList, table } from './list.js';

const SECRET = /password|secret|token|credential|private|api-?key/i;

/** Values that look like secrets are shown on request only, since others may see the screen. */
function value(row) {
  if (row.value === null) return '–';
  if (!SECRET.test(row.key)) return row.value;
  const place = h('span', {}, '•••••• ');
  place.append(h('button', { type: 'button', className: 'quiet small', 'aria-label': 'Show the value of ' + row.key,
    onclick: () => place.replaceChildren(row.value) }, 'Show'));
  return place;
}

const scope = row => row.application + (row.profile ? ', ' + row.profile : '') + (row.namespace === 'default' ? '' : ` (${row.namespace})`);

const ROWS = [
  { title: 'Key', className: 'mono', cell: row => row.key },
  { title: 'Value', className: 'mono wide', cell: value },
  { title: 'Application', cell: scope },
  { title: 'Format', cell: row => row.format }
];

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

/** Configuration that applications import, and when it was last changed. */
export function showConfig() {
  const history = h('div');
  const list = new PagedList({
    view: 'config', position: 'after', filter: 'Key or application', render: ({ rows }) => table('Configuration', ROWS, rows)
  });
  const show = list.show.bind(list);
  list.show = answer => {
    if (!list.at) replace(history, answer.history.length ? table('Latest changes', HISTORY, answer.history.map(named)) : h('p', { className: 'empty' }, 'No changes.'));
    show(answer);
  };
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
