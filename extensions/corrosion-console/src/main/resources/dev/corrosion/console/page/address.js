/** The address after # holds the state of the page, as in #view/name?setting=value. A browser does not send that part to a server. */

/** Returns the name of the view with its parameters, and its settings. A person may have typed them. */
export function readAddress() {
  const [path, ...rest] = location.hash.slice(1).split('?');
  const settings = new URLSearchParams(rest.join('?'));
  try {
    return { names: path.split('/').map(decodeURIComponent), settings };
  } catch {
    return { names: [], settings };
  }
}

/** Returns the address of a view; the names may be any text. */
export const addressOf = names => '#' + names.map(name => encodeURIComponent(name.toWellFormed())).join('/');

/**
 * Records a state that the page shows already.
 *
 * changes: a value or a list of values for each setting, where an empty one removes it; names: those of the view, if they have changed;
 * step: whether Back returns to the state before.
 */
export function writeAddress(changes, { names = readAddress().names, step = false } = {}) {
  const { settings } = readAddress();
  for (const [name, values] of Object.entries(changes)) {
    settings.delete(name);
    for (const value of [values].flat()) if (value) settings.append(name, value);
  }
  const address = addressOf(names) + (settings.size ? '?' + settings : '');
  if (address !== location.hash) history[step ? 'pushState' : 'replaceState'](null, '', address);
}
