import { byId } from './dom.js';

/**
 * Live data from a single stream of server-sent events. Each view subscribes to an event by name. The browser
 * reconnects by itself, except after a status such as a proxy's 503.
 */
const views = [];

export function on(event, view) {
  views.push([event, view]);
}

/** Opens the stream. Call it after all views have subscribed, because the stream begins with the current state. */
export function connect() {
  const source = new EventSource('/api/live');
  source.onopen = () => { byId('problem').textContent = ''; };
  source.onerror = () => {
    byId('problem').textContent = 'This node does not respond. Reconnecting…';
    if (source.readyState === EventSource.CLOSED) setTimeout(connect, 1000);
  };
  for (const [event, view] of views) source.addEventListener(event, message => view(JSON.parse(message.data)));
}
