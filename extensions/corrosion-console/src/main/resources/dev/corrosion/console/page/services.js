import { h, link, state } from './dom.js';
import { count } from './format.js';
import { PagedList, table } from './list.js';
import { TrafficRules } from './traffic.js';

const STATES = ['UP', 'SUSPECT', 'KEPT', 'OUT']; // best first, named as in SQL and on the command line
const MEANING = 'Callers use the instances that are UP. If there are none, they use those that are SUSPECT, and then those that are KEPT. They never use one that is OUT.';
const having = (service, name) => service[name.toLowerCase()];

const SERVICES = [
  { title: 'Service', cell: service => h('span', {}, link(service.name, 'instances', service.name),
    service.namespace === 'default' ? null : h('small', {}, service.namespace)) },
  ...STATES.map(name => ({ title: name, className: 'number', cell: service => count(having(service, name)) })),
  { title: 'State', cell: service => state(STATES.find(name => having(service, name))) }
];

/** Services with the numbers of their instances. */
export function showServices() {
  const list = new PagedList({
    view: 'services', search: 'Service', render: ({ rows }) => table('Services', SERVICES, rows)
  });
  return {
    element: h('section', { 'aria-labelledby': 'title' }, h('h1', { id: 'title' }, 'Services'),
      h('p', { className: 'note' }, MEANING, ' A service has the state of its best instance. ', link('All instances', 'instances')),
      list.element),
    refresh: () => list.refresh()
  };
}

/** Returns the entries of a JSON object, or null: the column may hold any text, and a long one arrives cut off. */
function entries(json) {
  try {
    const value = JSON.parse(json);
    return value && typeof value === 'object' && !Array.isArray(value) ? Object.entries(value) : null;
  } catch {
    return null;
  }
}

function metadata(json) {
  const rows = entries(json)?.map(([key, value]) =>
    h('tr', {}, h('th', { scope: 'row' }, key), h('td', {}, typeof value === 'string' ? value : JSON.stringify(value))));
  return rows ? h('table', { className: 'metadata' }, h('caption', {}, 'metadata:'), h('tbody', {}, rows)) : h('small', {}, `metadata: ${json}`);
}

const INSTANCES = [
  { title: 'Instance', className: 'mono', cell: instance => h('div', {}, instance.id,
    ['tags', 'checks'].map(name => instance[name] && h('small', {}, `${name}: ${instance[name]}`)),
    instance.metadata && metadata(instance.metadata)) },
  { title: 'Service', cell: instance => instance.service },
  { title: 'State', cell: instance => h('div', {}, state(instance.standing),
    instance.reason && h('small', {}, instance.reason + '.')) },
  { title: 'Address', className: 'mono', cell: instance => instance.address },
  { title: 'Node', cell: instance => (instance.nodeId ? link(instance.node, 'member', instance.nodeId) : '–') },
  { title: 'Zone', cell: instance => instance.zone || '–' },
  { title: 'Version', cell: instance => instance.version || '–' }
];

/** List of the instances of a { service } or { node }, with the reason why one is not called, and a button to drain or resume it. */
export function instanceList(selection) {
  const rules = new TrafficRules(() => list.refresh());
  const columns = [...INSTANCES, { title: 'Calls', cell: instance => rules.button(instance) }];
  const list = new PagedList({
    view: 'instances', position: 'after', search: 'ID, address, node, zone or version', parameters: selection, filters: ['only'],
    render: ({ rows }) => table('Instances', columns, rows)
  });
  const only = h('input', { type: 'checkbox', id: 'only-out', checked: list.filters.only !== '' });
  only.onchange = () => list.filter({ only: only.checked ? 'out' : '' });
  list.add(h('label', { className: 'check' }, only, ' OUT only'));
  return {
    element: h('div', {}, 'service' in selection && rules.form(selection.service), rules.element, list.element),
    refresh: ({ readOnly }) => {
      rules.permit(readOnly);
      return list.refresh();
    }
  };
}

/** Instances of one service, or of all. */
export function showInstances(_node, service = '') {
  const instances = instanceList({ service });
  return {
    element: h('section', { 'aria-labelledby': 'title' }, h('p', { className: 'path' }, link('Services', 'services')),
      h('h1', { id: 'title' }, service || 'All instances'), h('p', { className: 'note' }, MEANING), instances.element),
    refresh: instances.refresh
  };
}
