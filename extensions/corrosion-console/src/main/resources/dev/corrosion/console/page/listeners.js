import { h, link, state } from './dom.js';
import { count, plural, since, time } from './format.js';
import { PagedList, table } from './list.js';
import { FailedChanges } from './failures.js';

const running = instances => (instances ? state('up', plural(instances, 'instance')) : state('down', 'no instances'));

const LISTENERS = [
  { title: 'Listener', cell: listener => link(listener.name, 'listener', listener.name) },
  { title: 'Running', cell: listener => running(listener.instances) },
  { title: 'Failed deliveries', cell: listener => (listener.failed ? state('down', plural(listener.failed, 'change')) : 'none') },
  { title: 'Processed rows', className: 'number', cell: listener => count(listener.handled) }
];

/** Listeners whose changes one instance of the application handles. */
export function showListeners() {
  const list = new PagedList({
    view: 'listeners', search: 'Listener', empty: 'No listener has run yet.', render: ({ rows }) => table('Listeners', LISTENERS, rows)
  });
  return {
    element: h('section', { 'aria-labelledby': 'title' }, h('h1', { id: 'title' }, 'Listeners'),
      h('p', { className: 'note' }, 'Listeners that process each change on one instance of the application. Processed rows are tracked',
        ' until they leave the query result.'), list.element),
    refresh: () => list.refresh()
  };
}

const RUNS = [
  { title: 'Node', cell: run => run.node },
  { title: 'Uptime', cell: run => since(run.since) },
  { title: 'Started', cell: run => time(run.since) }
];

/** What a listener has failed to handle, and its instances. */
export function showListener(_node, name = '') {
  const failed = new FailedChanges(name);
  const runs = new PagedList({
    view: 'runs', search: 'Node', parameters: { listener: name }, prefix: 'runs-',
    empty: 'No instance is running. Changes are pending until one starts.', render: ({ rows }) => table('Instances', RUNS, rows)
  });
  return {
    element: h('div', {}, h('section', { 'aria-labelledby': 'title' }, h('p', { className: 'path' }, link('Listeners', 'listeners')),
      h('h1', { id: 'title' }, name), failed.element),
    h('section', { 'aria-labelledby': 'runs' }, h('h2', { id: 'runs' }, 'Instances'), runs.element)),
    refresh: current => Promise.all([failed.refresh(current), runs.refresh()])
  };
}
