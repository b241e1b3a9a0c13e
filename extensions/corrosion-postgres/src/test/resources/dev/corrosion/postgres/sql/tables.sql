CREATE TABLE items (id INTEGER PRIMARY KEY, name TEXT, price NUMERIC, ratio REAL, active BOOLEAN, at TIMESTAMP, day DATE, data JSONB, ref UUID, bytes BLOB);
INSERT INTO items VALUES
 (1, 'Apple', 1.5, 0.25, 1, '2026-03-01T08:30:00Z', '2026-03-01', '{"a": 1, "b": ["x", "y"], "c": true}', '6f1c1e0a-0000-4000-8000-000000000001', x'00ff'),
 (2, 'banana', 2, 2.5, 0, '2026-03-01T08:30:00.500Z', '2026-03-02', '{"a": null}', NULL, NULL),
 (3, '50%_off', NULL, -3.5, NULL, '2026-03-01T08:31:00Z', NULL, NULL, NULL, NULL),
 (4, NULL, 10.25, NULL, 1, NULL, '2026-12-31', '[1, 2]', NULL, NULL),
 (5, 'Äpfel', 0.1, 1e20, 0, '2025-12-31T23:59:59.123456Z', '2024-02-29', '"s"', NULL, x'');
CREATE TABLE tags (item INTEGER, tag TEXT, PRIMARY KEY (item, tag));
INSERT INTO tags VALUES (1, 'red'), (1, 'round'), (2, 'yellow'), (9, 'lost');
