import { byId } from './dom.js';

const KEY = 'corrosion.theme';
const root = document.documentElement;
const system = matchMedia('(prefers-color-scheme: dark)');
const button = byId('theme');

const isDark = () => (root.dataset.theme ? root.dataset.theme === 'dark' : system.matches);

function label() {
  button.textContent = isDark() ? 'Light' : 'Dark';
  button.setAttribute('aria-label', isDark() ? 'Light theme' : 'Dark theme');
}

root.dataset.theme = localStorage.getItem(KEY) ?? '';
button.onclick = () => {
  root.dataset.theme = isDark() ? 'light' : 'dark';
  localStorage.setItem(KEY, root.dataset.theme);
  label();
};
system.addEventListener('change', label);
label();
