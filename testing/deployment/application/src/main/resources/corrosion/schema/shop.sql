CREATE TABLE files (id TEXT PRIMARY KEY, content BLOB);

CREATE TABLE notes (id TEXT PRIMARY KEY, text TEXT);

CREATE TABLE orders (id INTEGER PRIMARY KEY, text TEXT);

CREATE TABLE sessions (
  -- @corrosion expires-at valid_until
  id TEXT PRIMARY KEY,
  valid_until TEXT
);
