const FORMULA = /^[=+\-@\t\r\n]/;
const NUMBER = /^[+-]?(\d+(\.\d*)?|\.\d+)(e[+-]?\d+)?$/i;

/**
 * Text of a cell in a CSV file. Spreadsheets run text that begins with = + - @ or a control character as a formula, so it gets
 * an apostrophe in front, which they show as text. Numbers stay numbers.
 */
export function csvCell(value) {
  if (value === null) return '';
  const raw = String(value);
  const text = FORMULA.test(raw) && !NUMBER.test(raw) ? "'" + raw : raw;
  return /[",;\r\n\t]/.test(text) ? `"${text.replaceAll('"', '""')}"` : text;
}

export const csvLine = values => values.map(csvCell).join(',') + '\r\n';

/** Lets the browser save a file. */
export function save(name, parts) {
  const url = URL.createObjectURL(new Blob(parts, { type: 'text/csv;charset=utf-8' }));
  const link = document.createElement('a');
  link.href = url;
  link.download = name;
  link.click();
  setTimeout(() => URL.revokeObjectURL(url), 60_000);
}
