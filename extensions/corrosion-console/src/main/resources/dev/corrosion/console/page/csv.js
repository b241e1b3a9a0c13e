// biome-ignore lint/suspicious/noControlCharactersInRegex: spreadsheets may skip them before a formula
const FORMULA = /^'*(?![-+]?(\d+(\.\d*)?|\.\d+)(e[-+]?\d+)?$)([\t\r\n]|[\x00- ]*[-+=@－＋＝＠])/i;

/**
 * Text of a cell in a CSV file. Spreadsheets run text that begins with = + - @ or a control character as a formula, so it gets
 * an apostrophe in front. So does such a text that begins with apostrophes already, since `corrosion import` removes one.
 * Numbers stay numbers. The command line's Formulas has the same rule. A BLOB has the form that the import reads.
 */
export function csvCell(value) {
  if (value === null) return '';
  const raw = Array.isArray(value) ? '\\x' + value.map(byte => byte.toString(16).padStart(2, '0')).join('') : String(value);
  const text = FORMULA.test(raw) ? "'" + raw : raw;
  return /^$|[",;\r\n\t]/.test(text) ? `"${text.replaceAll('"', '""')}"` : text;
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
