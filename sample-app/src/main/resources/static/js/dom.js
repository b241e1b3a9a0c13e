/** Creates an element with properties and children. Text is never interpreted as markup. */
export function h(tag, properties = {}, ...children) {
  const element = document.createElement(tag);
  return fill(Object.assign(element, properties), ...children);
}

const SVG = 'http://www.w3.org/2000/svg';

/** Creates an SVG element with attributes and children. */
export function svg(tag, attributes = {}, ...children) {
  const element = document.createElementNS(SVG, tag);
  for (const [name, value] of Object.entries(attributes)) element.setAttribute(name, value);
  return fill(element, ...children);
}

function fill(element, ...children) {
  element.append(...children.flat().filter(child => child != null));
  return element;
}

export const byId = id => document.getElementById(id);

export const millis = value => value == null ? '–' : (value < 10 ? value.toFixed(1) : Math.round(value)) + ' ms';

/** Creates a label for a state, with a mark that does not depend on colour. */
export const state = name => h('span', { className: 'state ' + name.toLowerCase(), textContent: name });

/** Sends a request to this node and returns the response. Throws an error with the message of the node if it fails. */
export async function call(method, path, body, signal) {
  const response = await fetch(path, {
    method,
    signal,
    cache: 'no-store', // otherwise the browser makes requests for the same address wait for each other
    headers: body ? { 'Content-Type': 'application/json' } : {},
    body: body && JSON.stringify(body)
  });
  const text = await response.text();
  const answer = text ? JSON.parse(text) : null;
  if (!response.ok) throw new Error(answer?.detail ?? answer?.error ?? 'HTTP ' + response.status);
  return answer;
}
