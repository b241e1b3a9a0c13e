import { h } from './dom.js';

const NUMBER = /^-?\d+(\.\d+)?$/;
const MAX_LENGTH = 500;

/** Text of a value; null for NULL. Arrays are BLOBs. */
export function text(value) {
  if (value === null) return null;
  if (Array.isArray(value)) {
    const hex = value.slice(0, 32).map(byte => byte.toString(16).padStart(2, '0')).join('');
    return `x'${hex}${value.length > 32 ? '…' : ''}'`;
  }
  return String(value);
}

function cell(value) {
  const shown = text(value);
  if (shown === null) return h('td', { className: 'empty' }, 'NULL');
  return h('td', { className: NUMBER.test(shown) ? 'number' : '' },
    shown.length > MAX_LENGTH ? shown.slice(0, MAX_LENGTH) + '…' : shown);
}

export const rowElement = (values, className = '') => h('tr', { className }, values.map(cell));

/** Table of values from the database, which scrolls in its own region. */
export const rowTable = (caption, columns, rows) => h('div', { className: 'scroll data', role: 'region', 'aria-label': caption, tabIndex: 0 },
  h('table', {}, h('caption', { className: 'visually-hidden' }, caption),
    h('thead', {}, h('tr', {}, columns.map(name => h('th', { scope: 'col' }, name)))),
    h('tbody', {}, rows.map(row => rowElement(row)))));
