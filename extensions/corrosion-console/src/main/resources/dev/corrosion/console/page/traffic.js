import { put } from './api.js';
import { h } from './dom.js';

const FIELDS = { service: '', instance: '', machine: '', version: '', share: '5%', for: '', reason: '', namespace: 'default' };

/** Form that writes traffic rules, as `corrosion services drain|weight|resume` do. Calls changed() after each. */
export function trafficForm(service, changed) {
  const inputs = Object.entries({ ...FIELDS, service }).map(([name, value]) => h('input', { name, value, size: 12, id: 'rule-' + name }));
  const force = h('input', { type: 'checkbox' });
  const result = h('p', { role: 'status', className: 'result' });
  const send = async action => {
    const values = { ...Object.fromEntries(inputs.map(input => [input.name, input.value.trim()])), action, force: force.checked };
    result.textContent = await put('traffic', values).then(answer => answer.done, error => error.message);
    force.checked = false;
    changed();
  };
  return h('details', {}, h('summary', {}, 'Drain, weight or resume'),
    h('div', { className: 'bar' }, inputs.map(input => h('label', {}, input.name + ' ', input)), h('label', { className: 'check' }, force, ' force')),
    h('p', {}, 'Without a time in “for”, such as 2h, a rule lasts until you resume it. Only a drain that names no version then ends after 24 hours.'),
    h('div', { className: 'bar' }, ['Drain', 'Weight', 'Resume'].map(action =>
      h('button', { type: 'button', id: 'rule-' + action, onclick: () => send(action) }, action))), result);
}
