CREATE TABLE t (id BIGINT NOT NULL PRIMARY KEY, i BIGINT, k BIGINT NOT NULL DEFAULT 7, big BIGINT, f DOUBLE PRECISION, n NUMERIC,
  m NUMERIC(10,2), s TEXT, v VARCHAR(5) DEFAULT 'new', b BOOLEAN, d DATE, tm TIME, ts TIMESTAMP WITHOUT TIME ZONE, tz TIMESTAMPTZ,
  u UUID, j JSONB, y BYTEA);
CREATE TABLE r (id BIGINT NOT NULL PRIMARY KEY, t_id BIGINT, k BIGINT NOT NULL DEFAULT 1 CHECK (k >= 0), s TEXT);
CREATE INDEX t_tz ON t (tz);
CREATE INDEX t_s ON t (s);
CREATE INDEX r_t ON r (t_id);

INSERT INTO t VALUES
(1, 1, 1, 9223372036854775807, 1.5, 0.1, 19.99, 'abc', 'abc', true, '2024-02-29', '12:00:00', '2024-03-31 02:30:00', '2024-03-31 00:30:00+00',
  'a0eebc99-9c0b-4ef8-bb6d-6bb9bd380a11', '{"a": 10, "b": "x"}', '\x00ff'),
(2, -7, 1, -9223372036854775808, -2.5, 2.5, -0.05, 'ABC', '', false, '2023-12-31', '12:00:00.5', '2024-06-01 12:00:00', '2024-06-01 12:00:00+00',
  '00000000-0000-0000-0000-000000000000', '{"b": null, "a": 2, "c": [1, "2", {"d": true}]}', '\x'),
(3, 0, 2, 9007199254740993, 0, 0, 0, '', '10', true, '2024-01-31', '00:00:00', '2024-06-01 12:00:00.25', '2024-06-01 12:00:00.25+00',
  'FFFFFFFF-0000-4000-8000-000000000001', '[1, 2.5, "a", null]', '\x616263'),
(4, NULL, 2, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL),
(5, 10, 3, 2147483648, 0.1, -1.005, 100, ' a_b%c ', '9', false, '1969-12-31', '23:59:59.999999', '1969-12-31 23:59:59.5', '2024-10-27 01:30:00+00',
  'a0eebc99-9c0b-4ef8-bb6d-6bb9bd380a11', '"abc"', '\x31'),
(6, 2, 1, 1, 100, 7, 2.5, 'Zoë 😀,x', 'äöüßé', NULL, '2021-01-03', '08:15:00', '2024-10-27 02:30:00', '2023-12-31 23:30:00.123456+00',
  '12345678-1234-1234-1234-123456789012', 'null', '\x5c27'),
(7, 2, 5, -1, 2.5, 0.2, 19.99, '10', 'a b ', true, '2024-06-01', '12:00:00', '2024-06-01 00:00:00', '2024-06-01 00:00:00+00', NULL, '10', '\x00'),
(8, 3, 3, 0, 1.5, 3, 1.1, 'it''s \ [a]*', 'abc', false, '2024-02-29', NULL, '2024-01-31 08:15:00.000001', '1969-07-20 20:17:40.5+00',
  NULL, '{"b":"x","a":10}', NULL);
INSERT INTO r VALUES (1, 1, 1, 'abc'), (2, 1, 1, 'b'), (3, 2, 1, NULL), (4, NULL, 0, ''), (9, 99, 4, 'abc');
