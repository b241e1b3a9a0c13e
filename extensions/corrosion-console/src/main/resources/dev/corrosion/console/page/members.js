import { h, state } from './dom.js';
import { count, millis, since } from './format.js';
import { PagedList, table } from './list.js';

const COLUMNS = [
  { title: 'Node', cell: member => h('b', {}, member.name) },
  { title: 'State', cell: member => state(member.state) },
  { title: 'Region', cell: member => member.region || '–' },
  { title: 'Address', className: 'mono', cell: member => member.address },
  { title: 'Round-trip time', className: 'number', cell: member => millis(member.roundTripMillis) },
  { title: 'Missing versions', className: 'number', cell: member => count(member.missing) },
  { title: 'Software version', cell: member => member.software ?? 'unknown' },
  { title: 'Uptime', className: 'number', cell: member => (member.state === 'alive' || member.state === 'suspect' ? since(member.startedAt) : '–') }
];

/** The other nodes of the cluster, as this one sees them. */
export function showMembers() {
  const list = new PagedList({
    view: 'members', filter: 'Name, region, address, state or version',
    render: ({ rows }) => table('Members', COLUMNS, rows)
  });
  return {
    element: h('section', { 'aria-labelledby': 'title' }, h('h1', { id: 'title' }, 'Members'),
      h('p', { className: 'note' }, 'The other nodes, as seen from this node. Nodes that are down or suspect are listed first. ',
        'Missing versions are transactions of a node that have not been replicated here yet.'), list.element),
    refresh: () => list.refresh()
  };
}
