import { addressOf } from './address.js';

/** Returns the element with an ID. */
export const byId = id => document.getElementById(id);

const ADDRESS = /((?:\b\d{1,3}(?:\.\d{1,3}){3})?:\d{2,5}\b)/; // a port, with its IPv4 address if it has one

/** Long texts wrap anywhere, except inside an address. */
const keepAddresses = text => text.split(ADDRESS).map((part, i) =>
  (i % 2 ? Object.assign(document.createElement('span'), { className: 'address', textContent: part }) : part));

/**
 * Creates an element. Children are nodes or texts, never markup, so values from the database cannot become any. Properties
 * with a dash are set as attributes; null and false children are left out.
 */
export function h(name, properties = {}, ...children) {
  const element = document.createElement(name);
  for (const [key, value] of Object.entries(properties)) {
    if (value === undefined || value === null) continue;
    if (key.includes('-') || key === 'role' || key === 'scope') element.setAttribute(key, value);
    else element[key] = value;
  }
  element.append(...children.flat().filter(child => child !== null && child !== undefined && child !== false)
    .flatMap(child => (typeof child === 'string' && name !== 'textarea' ? keepAddresses(child) : child)));
  return element;
}

/** Replaces the content of a place, and keeps the focus on the element with the same data-key. */
export function replace(place, ...children) {
  const key = place.contains(document.activeElement) ? document.activeElement.dataset.key : null;
  const withKey = () => [...place.querySelectorAll('[data-key]')].filter(element => element.dataset.key === key);
  const position = key ? withKey().indexOf(document.activeElement) : 0; // several rows may link to the same node
  place.replaceChildren(...children.flat().filter(child => child));
  if (key) withKey()[position]?.focus();
}

/** Link to a view of this page; the names may be any text. */
export const link = (text, view, ...names) =>
  h('a', { href: addressOf([view, ...names]), 'data-key': [view, ...names].join('/') }, text);

/** Text with a symbol for a state, which does not depend on colour alone. */
export const state = (name, text = name) => h('span', { className: 'state ' + name.toLowerCase() }, text);

/** Entry of a description list. */
export const pair = (name, value) => h('div', {}, h('dt', {}, name), h('dd', {}, value));
