import { get } from './api.js';
import { h, link, pair, replace, state } from './dom.js';
import { count, millis, since } from './format.js';
import { PagedList, table } from './list.js';
import { instanceList } from './services.js';

const NAME = { title: 'Node', cell: member => [link(member.name, 'member', member.id), member.self && ' (this node)'] };
const FACTS = [
  { title: 'State', cell: member => (member.writable ? state(member.state) : state('unwritable', `${member.state}, cannot write`)) },
  { title: 'Region', cell: member => member.region || '–' },
  { title: 'Address', className: 'mono', cell: member => member.address },
  { title: 'Round-trip time', className: 'number', cell: member => millis(member.roundTripMillis) },
  { title: 'Missing versions', className: 'number', cell: member => count(member.missing) },
  { title: 'Software version', cell: member => member.software ?? 'unknown' },
  { title: 'Uptime', className: 'number', cell: member => (member.state === 'alive' || member.state === 'suspect' ? since(member.startedAt) : '–') }
];

/** All nodes of the cluster, as this one sees them. */
export function showMembers() {
  const list = new PagedList({
    view: 'members', search: 'Name, region, address, state or version',
    render: ({ rows }) => table('Members', [NAME, ...FACTS], rows)
  });
  return {
    element: h('section', { 'aria-labelledby': 'title' }, h('h1', { id: 'title' }, 'Members'),
      h('p', { className: 'note' }, 'All nodes, as seen from this node. Nodes that are down, suspect or cannot write are listed first. ',
        'Missing versions are transactions of a node that have not been replicated here yet.'), list.element),
    refresh: () => list.refresh()
  };
}

/** One node, with the instances that it has registered. These can outlast its membership. */
export function showMember(node, id) {
  if (!id) return showMembers();
  const title = h('h1', { id: 'title' }, 'Node');
  const facts = h('div');
  const instances = node.views.includes('services') ? instanceList({ node: id }) : null;
  return {
    element: h('div', {}, h('p', { className: 'path' }, link('Members', 'members')), title, facts,
      instances && h('section', { 'aria-labelledby': 'registered' }, h('h2', { id: 'registered' }, 'Instances'), instances.element)),
    async refresh(current) {
      const { rows: [member] } = await get('members', { id });
      title.textContent = member ? member.name + (member.self ? ' (this node)' : '') : id;
      replace(facts, member
        ? h('dl', { className: 'pairs' }, FACTS.map(fact => pair(fact.title, fact.cell(member))), pair('Node ID', id))
        : h('p', { className: 'empty' }, 'No member with this ID is known here.'));
      await instances?.refresh(current);
    }
  };
}
