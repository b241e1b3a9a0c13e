/** The address after # holds the customer and the query, so that they outlast a reload. */
const settings = () => new URLSearchParams(location.hash.slice(1));

/** Calls show() with a setting now, and whenever Back or a link changes it. It is null if the address has none. */
export function watch(name, show) {
  addEventListener('hashchange', event => {
    const before = new URLSearchParams(new URL(event.oldURL).hash.slice(1));
    if (before.get(name) !== settings().get(name)) show(settings().get(name));
  });
  show(settings().get(name));
}

/** Records a setting that the page shows already. With a step, Back returns to the one before. */
export function record(name, value, step) {
  const all = settings();
  if (all.get(name) === value) return;
  all.set(name, value);
  history[step ? 'pushState' : 'replaceState'](null, '', '#' + all);
}
