import { h, link, state } from './dom.js';
import { count } from './format.js';
import { PagedList, table } from './list.js';

const SERVICES = [
  { title: 'Service', cell: service => h('span', {}, link(service.name, 'instances', service.name),
    service.namespace === 'default' ? null : h('small', {}, service.namespace)) },
  { title: 'Active', className: 'number', cell: service => count(service.up || service.spare) },
  { title: 'Standby', className: 'number', cell: service => count(service.up ? service.spare : 0) },
  { title: 'Unavailable', className: 'number', cell: service => count(service.out) },
  { title: 'State', cell: service => (service.up ? state('up', 'available') : service.spare ? state('suspect', 'degraded') : state('down', 'unavailable')) }
];

/** Services with the numbers of their instances. */
export function showServices() {
  const list = new PagedList({
    view: 'services', filter: 'Service', render: ({ rows }) => table('Services', SERVICES, rows)
  });
  return {
    element: h('section', { 'aria-labelledby': 'title' }, h('h1', { id: 'title' }, 'Services'),
      h('p', { className: 'note' }, 'Active instances receive traffic. Standby instances become active only while no instance is up;',
        ' the service is then degraded. ', link('All instances', 'instances')),
      list.element),
    refresh: () => list.refresh()
  };
}

const STANDINGS = { UP: ['up', 'active'], SUSPECT: ['suspect', 'standby'], KEPT: ['suspect', 'standby'], OUT: ['down', 'unavailable'] };

const INSTANCES = [
  { title: 'Instance', className: 'mono', cell: instance => h('div', {}, instance.id,
    ['tags', 'metadata', 'checks'].map(name => instance[name] && h('small', {}, `${name}: ${instance[name]}`))) },
  { title: 'Service', cell: instance => instance.service },
  { title: 'State', cell: instance => h('div', {}, state(...STANDINGS[instance.standing]),
    instance.reason && h('small', {}, instance.reason + '.')) },
  { title: 'Address', className: 'mono', cell: instance => instance.address },
  { title: 'Node', cell: instance => instance.node },
  { title: 'Zone', cell: instance => instance.zone || '–' },
  { title: 'Version', cell: instance => instance.version || '–' }
];

/** Instances of one service, or of all, with the reason why one is not called. */
export function showInstances(_node, service = '') {
  const only = h('input', { type: 'checkbox', id: 'only-out' });
  const list = new PagedList({
    view: 'instances', position: 'after', filter: 'ID, address, node, zone or version',
    parameters: () => ({ service, only: only.checked ? 'out' : '' }),
    render: ({ rows }) => table('Instances', INSTANCES, rows)
  }).add(h('label', { className: 'check' }, only, ' Unavailable only'));
  only.onchange = () => list.restart();
  return {
    element: h('section', { 'aria-labelledby': 'title' }, h('p', { className: 'path' }, link('Services', 'services')),
      h('h1', { id: 'title' }, service || 'All instances'), list.element),
    refresh: () => list.refresh()
  };
}
