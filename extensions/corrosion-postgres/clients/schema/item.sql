CREATE TABLE item (
  id INTEGER NOT NULL PRIMARY KEY,
  name TEXT NOT NULL DEFAULT '',
  price REAL,
  available BOOLEAN,
  created TIMESTAMP,
  picture BLOB,
  properties JSON
);
