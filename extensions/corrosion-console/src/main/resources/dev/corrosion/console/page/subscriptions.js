import { h, link } from './dom.js';
import { count, millis } from './format.js';
import { PagedList, table } from './list.js';

const TIERS = { 1: 'low', 2: 'moderate', 3: 'high', 4: 'full re-evaluation' };

const COLUMNS = [
  { title: 'Query', className: 'mono', cell: query => link(query.sql.replace(/\s+/g, ' '), 'sql', query.sql) },
  { title: 'Subscribers', className: 'number', cell: query => count(query.subscribers) },
  { title: 'Rows', className: 'number', cell: query => count(query.rows) },
  { title: 'Cost tier', cell: query => `${query.tier}: ${TIERS[query.tier] ?? ''}` },
  { title: 'Evaluations', className: 'number', cell: query => count(query.evaluations) },
  { title: 'Mean time', className: 'number', cell: query => (query.evaluations ? millis(query.millis / query.evaluations) : '–') },
  { title: 'Total time', className: 'number', cell: query => millis(query.millis) }
];

/** Queries that the node keeps up to date for its subscribers. */
export function showSubscriptions() {
  const list = new PagedList({
    view: 'subscriptions', search: 'Query text', render: ({ rows }) => table('Subscriptions', COLUMNS, rows)
  });
  return {
    element: h('section', { 'aria-labelledby': 'title' }, h('h1', { id: 'title' }, 'Subscriptions'),
      h('p', { className: 'note' }, 'Live queries on this node, the most expensive first. The cost of a full re-evaluation grows with',
        ' the size of the tables.'), list.element),
    refresh: () => list.refresh()
  };
}
