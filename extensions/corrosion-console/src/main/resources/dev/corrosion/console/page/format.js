const UNITS = ['bytes', 'KB', 'MB', 'GB', 'TB'];
const SECOND = 1000;
const MINUTE = 60 * SECOND;
const HOUR = 60 * MINUTE;
const DAY = 24 * HOUR;

/** Integer with separators, or a dash if it is not known. */
export const count = value => (value === null || value === undefined ? '–' : value.toLocaleString('en'));

/** Number with the right form of a noun: "1 row", "2 rows". */
export const plural = (value, noun) => `${count(value)} ${noun}${value === 1 ? '' : 's'}`;

export const upper = text => text.charAt(0).toUpperCase() + text.slice(1);

export function bytes(value) {
  if (value === null || value === undefined) return '–';
  let unit = 0;
  while (value >= 1024 && unit < UNITS.length - 1) {
    value /= 1024;
    unit++;
  }
  return `${value < 10 && unit ? value.toFixed(1) : Math.round(value)} ${UNITS[unit]}`;
}

export function millis(value) {
  if (value === null || value === undefined) return '–';
  if (value >= SECOND) return duration(value);
  return `${value < 10 ? value.toFixed(value < 1 ? 2 : 1) : Math.round(value)} ms`;
}

export function duration(value) {
  if (value < MINUTE) return `${(value / SECOND).toFixed(value < 10 * SECOND ? 1 : 0)} s`;
  if (value < HOUR) return `${Math.round(value / MINUTE)} min`;
  if (value < 2 * DAY) return `${Math.round(value / HOUR)} h`;
  return `${Math.round(value / DAY)} days`;
}

/** Time since a moment, given in milliseconds or as text. */
export const since = moment => duration(Math.max(0, Date.now() - new Date(moment).getTime()));

export const time = moment => new Date(moment).toLocaleString('sv'); // year first, 24 hours
