// biome-ignore lint/suspicious/noControlCharactersInRegex: spreadsheets may skip them before a formula
const FORMULA = /^'*(?![-+]?(\d+(\.\d*)?|\.\d+)(e[-+]?\d+)?$)([\t\r\n]|[\x00- ]*[-+=@－＋＝＠])/i;

const NEEDS_QUOTES = /^$|^[#{[\s]|\s$|[",;\r\n\t]/;
const NUMBER = /^-?(\d[\d.]*(e[-+]?\d+)?|Infinity)$/i;
const TYPED = /^\\(x|text:|blob:|integer:|real:)/; // what the import would take for a value of another type

/**
 * Spreadsheets run text that begins with = + - @ or a control character as a formula, so it gets an apostrophe in front. So does
 * such a text that begins with apostrophes already, since `corrosion import` removes one. Numbers stay numbers. The command line's
 * Formulas has the same rule.
 */
function field(raw, quoted) {
  const text = FORMULA.test(raw) ? "'" + raw : raw;
  return quoted || NEEDS_QUOTES.test(text) ? `"${text.replaceAll('"', '""')}"` : text;
}

/** Returns a value in the form from which the import gets it back with its type. Arrays are BLOBs. */
function cell(value) {
  if (value === null) return '';
  if (Array.isArray(value)) return '\\x' + value.map(byte => byte.toString(16).padStart(2, '0')).join('');
  if (typeof value !== 'string') return String(value);
  return field(TYPED.test(value) ? '\\text:' + value : value, NUMBER.test(value));
}

/** Begins with a byte-order mark, without which Excel does not read the file as UTF-8. */
export const csvHeader = names => '\uFEFF' + names.map(name => field(name, false)).join(',') + '\r\n';

export const csvLine = values => values.map(cell).join(',') + '\r\n';

/** Lets the browser save a file. */
export function save(name, parts) {
  const url = URL.createObjectURL(new Blob(parts, { type: 'text/csv;charset=utf-8' }));
  const link = document.createElement('a');
  link.href = url;
  link.download = name;
  link.click();
  setTimeout(() => URL.revokeObjectURL(url), 60_000);
}
