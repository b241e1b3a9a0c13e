import { stream } from './api.js';
import { csvHeader, csvLine, save } from './csv.js';
import { plural } from './format.js';

/** Saves the result of a query as a CSV file. Calls say() with its progress and its outcome. */
export async function exportCsv(sql, signal, say) {
  const parts = [];
  let rows = 0;
  let failure = null;
  await stream('query', sql, signal, message => {
    if (message.columns) parts.push(csvHeader(message.columns));
    if (message.row) {
      parts.push(csvLine(message.row[1]));
      rows++;
    }
    failure = message.error ?? failure;
    if (rows % 1000 === 0) say(`Exporting: ${plural(rows, 'row')}…`);
  });
  signal.throwIfAborted();
  if (rows === 0 && failure) throw new Error(failure);
  save('corrosion.csv', parts);
  say(failure ? `The file is incomplete, with ${plural(rows, 'row')}: ${failure}.` : `Exported ${plural(rows, 'row')}.`);
}
