import { h, link } from './dom.js';
import { bytes, count, time } from './format.js';
import { PagedList, table } from './list.js';
import { rowTable } from './rows.js';

const TABLES = [
  { title: 'Table', cell: row => link(row.name, 'rows', row.name) },
  { title: 'Rows', className: 'number', cell: row => count(row.rows) },
  { title: 'Size', className: 'number', cell: row => bytes(row.bytes) },
  { title: 'Tombstones', className: 'number', cell: row => count(row.tombstones) },
  { title: 'Note', cell: row => row.note || '' }
];

/** Replicated tables. Counting is too expensive to repeat by itself. */
export function showTables() {
  const counted = h('p', { className: 'note' });
  const list = new PagedList({
    view: 'tables', search: 'Table',
    render: ({ rows, countedAt }) => {
      counted.textContent = `Counted at ${time(countedAt)}. Tombstones are records of deleted rows. The size includes indexes, but not replication metadata.`;
      return table('Tables', TABLES, rows);
    }
  }).add(h('button', { type: 'button', onclick: () => list.refresh() }, 'Refresh'));
  const element = h('section', { 'aria-labelledby': 'title' }, h('h1', { id: 'title' }, 'Tables'), counted, list.element);
  let loaded = false;
  return { element, refresh: async () => {
    if (!loaded) await list.refresh();
    loaded = true;
  } };
}

const COMPARISONS = { contains: 'contains', equal: '=', less: '<', greater: '>', null: 'is NULL' };

/** Rows of a table in the order of its primary key. */
export function showRows(_node, name) {
  const column = h('select', { 'aria-label': 'Column' }, h('option', { value: '' }, 'All rows'));
  const comparison = h('select', { 'aria-label': 'Operator' },
    Object.entries(COMPARISONS).map(([value, text]) => h('option', { value }, text)));
  const value = h('input', { 'aria-label': 'Value', placeholder: 'Value', autocomplete: 'off', spellcheck: false });
  const query = h('p', { className: 'note' });
  const option = name => h('option', { value: name }, name);
  const enable = () => {
    comparison.disabled = !column.value;
    value.disabled = !column.value || comparison.value === 'null';
    if (value.disabled) value.value = '';
  };
  const showFilter = () => {
    column.value = list.filters.column;
    comparison.value = list.filters.is || 'contains';
    value.value = list.filters.value;
    enable();
  };
  const list = new PagedList({
    view: 'rows', position: 'after', parameters: { table: name }, filters: ['column', 'is', 'value'], moved: showFilter,
    render: answer => rowTable('Rows of ' + name, answer.columns, answer.rows),
    shown: answer => {
      const chosen = column.value;
      column.replaceChildren(column.firstChild, ...answer.columns.map(option));
      column.value = chosen;
      query.replaceChildren(link('Open in the SQL view', 'sql', answer.sql), ' to edit the query or export its result.');
    }
  });
  if (list.filters.column) column.append(option(list.filters.column)); // the others come with the rows
  showFilter();
  const form = h('form', { className: 'bar filters', onchange: enable }, column, comparison, value, h('button', { className: 'primary' }, 'Filter'));
  form.onsubmit = event => {
    event.preventDefault();
    list.filter({ column: column.value, is: column.value && comparison.value, value: value.value });
  };
  let loaded = false;
  return {
    element: h('section', { 'aria-labelledby': 'title' }, h('p', { className: 'path' }, link('Tables', 'tables')),
      h('h1', { id: 'title' }, name), form, query, list.element),
    refresh: async () => {
      if (!loaded) await list.refresh();
      loaded = true;
    }
  };
}
