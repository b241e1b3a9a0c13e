// Uses the node through node-postgres as applications do. Ends with an error if an answer is wrong.
import assert from 'node:assert/strict';
import pg from 'pg';

const connectionString = process.argv[2];
const pool = new pg.Pool({ connectionString, max: 4 });

await pool.query('DELETE FROM item');
const created = new Date('2026-01-02T03:04:05Z');
const inserted = await pool.query(
  'INSERT INTO item (id, name, price, available, picture, properties) VALUES ($1, $2, $3, $4, $5, $6) RETURNING id, name',
  [1, 'milk', 2.5, true, Buffer.from([0, 1, 255]), { a: [1, null] }]);
assert.equal(inserted.rowCount, 1);
assert.deepEqual(inserted.rows, [{ id: '1', name: 'milk' }]); // a BIGINT is a text in JavaScript

const found = await pool.query('SELECT * FROM item WHERE id = $1 AND name = $2', [1, 'milk']);
assert.deepEqual(found.rows[0], {
  id: '1', name: 'milk', price: 2.5, available: true, created: null, picture: Buffer.from([0, 1, 255]), properties: { a: [1, null] },
});

await pool.query('UPDATE item SET created = $1 WHERE id = 1', [created]);
const named = { name: 'by-id', text: 'SELECT name FROM item WHERE id = $1' };
for (const id of [1, 2, 1]) {
  const { rows } = await pool.query({ ...named, values: [id] });
  assert.equal(rows.length, id === 1 ? 1 : 0);
}
const { rows: [sum] } = await pool.query('SELECT count(*)::int AS n, sum(price) AS total FROM item WHERE price > $1', [1]);
assert.deepEqual(sum, { n: 1, total: 2.5 });

const client = await pool.connect();
try {
  await client.query('BEGIN');
  await client.query("INSERT INTO item (id, name) VALUES (2, 'bread')");
  await assert.rejects(client.query("INSERT INTO item (id, name) VALUES (2, 'bread')"), { code: '23505' });
  await assert.rejects(client.query('SELECT 1'), { code: '25P02' });
  await client.query('ROLLBACK');
  assert.equal((await client.query('SELECT 1 FROM item WHERE id = 2')).rowCount, 0);

  const query = 'SELECT id, name FROM item';
  const notified = new Promise((resolve, reject) => {
    client.on('notification', resolve);
    setTimeout(() => reject(new Error('no notification within 10 s')), 10_000).unref();
  });
  await client.query(`LISTEN ${client.escapeIdentifier(query)}`);
  await pool.query("INSERT INTO item (id, name) VALUES (3, 'butter')");
  const { channel, payload } = await notified;
  assert.equal(channel, query);
  assert.match(payload, /butter/);
} finally {
  client.release(true);
}
await pool.end();
console.log('node-postgres: all answers are right');
