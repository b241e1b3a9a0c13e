-- Rows that are the same for every schema. Columns that are not named have defaults.

INSERT INTO pg_catalog.pg_namespace (oid, nspname) VALUES
  (11, 'pg_catalog'), (2200, 'public'), (13000, 'information_schema');

INSERT INTO pg_catalog.pg_database (oid) VALUES (5);

INSERT INTO pg_catalog.pg_authid (oid) VALUES (10);

INSERT INTO pg_catalog.pg_roles (oid) VALUES (10);

INSERT INTO pg_catalog.pg_user (usesysid) VALUES (10);

INSERT INTO pg_catalog.pg_tablespace (oid, spcname) VALUES (1663, 'pg_default'), (1664, 'pg_global');

INSERT INTO pg_catalog.pg_am (oid, amname, amhandler, amtype) VALUES (2, 'heap', 3, 't'), (403, 'btree', 330, 'i');

INSERT INTO pg_catalog.pg_opclass (oid, opcmethod, opcname, opcnamespace, opcintype, opcdefault)
  VALUES (3126, 403, 'text_ops', 11, 25, 1);

INSERT INTO pg_catalog.pg_language (oid, lanname) VALUES (12, 'internal'), (14, 'sql');

INSERT INTO pg_catalog.pg_collation (oid, collname, collnamespace, collprovider, collencoding) VALUES
  (100, 'default', 11, 'd', -1), (950, 'C', 11, 'c', -1);

INSERT INTO pg_catalog.pg_stat_activity (state, backend_type) VALUES ('active', 'client backend');

INSERT INTO pg_catalog.pg_stat_database (datid) VALUES (5);

INSERT INTO information_schema.character_sets (character_set_name, character_repertoire, form_of_use)
  VALUES ('UTF8', 'UCS', 'UTF8');

INSERT INTO information_schema.schemata (schema_name)
  VALUES ('information_schema'), ('pg_catalog'), ('public');
