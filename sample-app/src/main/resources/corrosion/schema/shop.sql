-- One row for each event, with a unique key, so that a repeated request counts once.
CREATE TABLE deliveries (
    -- @corrosion shared
    id TEXT NOT NULL PRIMARY KEY,
    item TEXT NOT NULL DEFAULT '',
    quantity INTEGER NOT NULL DEFAULT 0
);
CREATE TABLE orders (
    -- @corrosion shared
    id TEXT NOT NULL PRIMARY KEY,
    item TEXT NOT NULL DEFAULT '',
    quantity INTEGER NOT NULL DEFAULT 0,
    taken_by TEXT NOT NULL DEFAULT '',
    placed_at INTEGER NOT NULL DEFAULT 0
);
CREATE TABLE shipments (
    -- @corrosion shared
    order_id TEXT NOT NULL PRIMARY KEY,
    item TEXT NOT NULL DEFAULT '',
    quantity INTEGER NOT NULL DEFAULT 0,
    shipped_by TEXT NOT NULL DEFAULT ''
);
CREATE VIEW stock AS
    SELECT d.item, SUM(d.quantity)
        - COALESCE((SELECT SUM(s.quantity) FROM shipments s WHERE s.item = d.item), 0) AS on_hand
    FROM deliveries d GROUP BY d.item;

-- One row for each item, to which all stock nodes add. Concurrent increments add up.
CREATE TABLE counts (
    -- @corrosion shared
    item TEXT NOT NULL PRIMARY KEY,
    quantity INTEGER NOT NULL DEFAULT 0,
    counted_by TEXT NOT NULL DEFAULT ''
);
