import { byId, call } from './dom.js';

// Opens the console with the read-only token of this node, which an operator would enter in its login form.
// That form names the view to return to after #. Anybody can make such a link, so it may lead only to the console.
const view = location.hash.slice(1);
try {
  sessionStorage.setItem('corrosion.token', (await call('GET', '/api/read-token')).token);
  location.replace(/^\/corrosion\/(databases\/[\w-]+\/)?(#|$)/.test(view) ? view : '/corrosion/');
} catch (e) {
  byId('problem').textContent = 'Failed to open the console: ' + e.message;
}
