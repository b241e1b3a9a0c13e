import { byId, call } from './dom.js';

// Opens the console with the read-only token of this node, which an operator would enter in its login form.
try {
  sessionStorage.setItem('corrosion.token', (await call('GET', '/api/read-token')).token);
  location.replace('/corrosion/');
} catch (e) {
  byId('problem').textContent = 'Failed to open the console: ' + e.message;
}
