import { h } from './dom.js';
import { plural } from './format.js';

/** Asks whether to change that many rows. Returns a promise of the answer. */
export const confirmWrite = (sql, rows) => confirm(sql, {
  title: `Change ${plural(rows, 'row')} on all nodes?`,
  label: `Change ${plural(rows, 'row')}`,
  help: 'Every node of the cluster receives the change. It cannot be undone.',
  danger: true
});

/** Asks whether to make the change that a statement or a sentence describes. Returns a promise of the answer; Escape means no. */
export function confirm(change, { title, label, help, danger }) {
  const yes = h('button', { className: danger ? 'primary danger' : 'primary', value: 'yes' }, label);
  const no = h('button', { value: 'no', autofocus: true }, 'Cancel');
  const dialog = h('dialog', { 'aria-labelledby': 'confirm-title' },
    h('form', { method: 'dialog' }, h('h2', { id: 'confirm-title' }, title), h('pre', {}, change), h('p', { className: 'note' }, help),
      h('div', { className: 'bar' }, no, yes)));
  document.body.append(dialog);
  dialog.showModal();
  return new Promise(resolve => {
    dialog.onclose = () => {
      dialog.remove();
      resolve(dialog.returnValue === 'yes');
    };
  });
}
