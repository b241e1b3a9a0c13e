import { put } from './api.js';
import { confirm } from './confirm.js';
import { h } from './dom.js';
import { upper } from './format.js';

/** Label and example of each field. */
const WHICH = {
  service: ['Service', 'any'],
  instance: ['Instance', 'ID, address or node'],
  machine: ['Node or host', 'any'],
  version: ['Version', 'any'],
  namespace: ['Namespace', 'that of the service']
};
const HOW = {
  for: ['Duration', 'such as 30m or 2h'],
  reason: ['Reason', 'shown with the rule'],
  share: ['Share, for Weight', 'such as 5%']
};

/** Writes traffic rules, as `corrosion services drain|weight|resume` do. Calls changed() after each. */
export class TrafficRules {

  constructor(changed) {
    this.changed = changed;
    this.reason = h('p', { className: 'note' });
    this.result = h('p', { role: 'status', className: 'result', tabIndex: -1 });
    this.fields = h('fieldset', { disabled: true });
    this.element = h('div', {}, this.reason, this.result);
  }

  permit(readOnly) {
    this.fields.disabled = Boolean(readOnly);
    this.reason.textContent = readOnly ? `Read-only: ${readOnly}.` : '';
  }

  /** Button for the row of an instance. */
  button({ id, drained }) {
    const action = drained ? 'Resume' : 'Drain';
    return h('button', {
      type: 'button', className: 'small', disabled: this.fields.disabled, 'data-key': 'traffic/' + id, 'aria-label': `${action} ${id}`,
      onclick: () => this.send({ action, row: id })
    }, action);
  }

  /** Form for rules that name several instances, a duration or a share. */
  form(service) {
    const group = (legend, fields) => h('fieldset', { className: 'bar fields' }, h('legend', {}, legend),
      Object.entries(fields).map(([name, [label, placeholder]]) => h('label', {}, label,
        h('input', { name, placeholder, value: name === 'service' ? service : '', id: 'rule-' + name, autocomplete: 'off', spellcheck: false }))));
    const values = () => Object.fromEntries([...this.fields.querySelectorAll('input')].map(input => [input.name, input.value.trim()]));
    this.fields.append(group('The instances that have all these names', WHICH), group('The rule', HOW),
      h('p', { className: 'note' }, 'Drain stops the calls to these instances, Weight gives them a share of the calls, and Resume ends their rules.',
        ' Without a duration, a drain that names no version ends after 24 hours, and other rules last until you resume them.'),
      h('div', { className: 'bar' }, ['Drain', 'Weight', 'Resume'].map(action => h('button', {
        type: 'button', id: 'rule-' + action, onclick: () => this.send({ ...values(), share: values().share.replace(/\s*%?$/, '%'), action })
      }, action))));
    return h('details', {}, h('summary', {}, 'Drain, weight or resume by name'), this.fields);
  }

  async send(values) {
    if (this.busy) return;
    this.busy = true;
    this.result.textContent = 'Waiting for the rule to take effect…';
    try {
      let answer = await put('traffic', values);
      if (answer.doubt) answer = await this.insist(values, answer.doubt);
      this.result.textContent = answer.done;
    } catch (e) {
      this.result.textContent = upper(e.message);
    }
    this.busy = false;
    await this.changed();
    if (document.activeElement === document.body) this.result.focus(); // the row may be gone
  }

  async insist(values, doubt) {
    this.result.textContent = '';
    const label = values.action + ' anyway';
    return await confirm(upper(doubt) + '.', { title: label + '?', label, help: 'The change applies to the callers on all nodes.', danger: true })
      ? put('traffic', { ...values, force: true })
      : { done: 'Nothing was changed.' };
  }
}
