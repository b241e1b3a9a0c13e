-- Rows that follow from others: those about the catalogue itself and what PostgreSQL has as views

INSERT INTO pg_catalog.pg_class (oid, relname, relnamespace, relkind, relnatts)
  SELECT iif(s.sql LIKE '%tableoid oid AS (%', CAST(substr(s.sql, instr(s.sql, 'tableoid oid AS (') + 17) AS INTEGER),
      14000 + row_number() OVER (ORDER BY s.namespace, s.name)),
    s.name, s.namespace, iif(s.sql LIKE '%tableoid oid AS (%', 'r', 'v'),
    (SELECT count(*) FROM pragma_table_xinfo(s.name, s.schema) WHERE name <> 'tableoid')
  FROM (SELECT 11 AS namespace, 'pg_catalog' AS schema, name, sql FROM pg_catalog.sqlite_schema WHERE type <> 'index'
    UNION ALL SELECT 13000, 'information_schema', name, sql FROM information_schema.sqlite_schema WHERE type <> 'index') s;

INSERT INTO pg_catalog.pg_attribute (attrelid, attnum, attname, atttypid, attlen)
  SELECT c.oid, a.cid + 1, a.name, t.oid, t.typlen
  FROM pg_catalog.pg_class c JOIN pg_catalog.pg_namespace n ON n.oid = c.relnamespace JOIN pragma_table_xinfo(c.relname, n.nspname) a
    JOIN pg_catalog.pg_type t ON t.typname = lower(iif(a.type = '', 'name', substr(a.type, 1, instr(a.type || ' ', ' ') - 1)))
  WHERE n.oid IN (11, 13000) AND a.name <> 'tableoid';

UPDATE pg_catalog.pg_attribute SET (attbyval, attalign, attstorage) =
  (SELECT typbyval, typalign, typstorage FROM pg_catalog.pg_type WHERE oid = atttypid);

INSERT INTO pg_catalog.pg_tables (schemaname, tablename, hasindexes, hastriggers)
  SELECT n.nspname, c.relname, c.relhasindex, c.relhastriggers
  FROM pg_catalog.pg_class c JOIN pg_catalog.pg_namespace n ON n.oid = c.relnamespace
  WHERE c.relkind = 'r';

INSERT INTO pg_catalog.pg_views (schemaname, viewname, definition)
  SELECT n.nspname, c.relname, pg_get_viewdef(c.oid)
  FROM pg_catalog.pg_class c JOIN pg_catalog.pg_namespace n ON n.oid = c.relnamespace
  WHERE c.relkind = 'v';

INSERT INTO pg_catalog.pg_indexes (schemaname, tablename, indexname, indexdef)
  SELECT 'public', t.relname, c.relname, pg_get_indexdef(c.oid)
  FROM pg_catalog.pg_index i JOIN pg_catalog.pg_class c ON c.oid = i.indexrelid JOIN pg_catalog.pg_class t ON t.oid = i.indrelid;

INSERT INTO pg_catalog.pg_stat_user_tables (relid, schemaname, relname)
  SELECT oid, 'public', relname FROM pg_catalog.pg_class WHERE relkind = 'r' AND relnamespace = 2200;

INSERT INTO pg_catalog.pg_stat_all_tables (relid, schemaname, relname)
  SELECT relid, schemaname, relname FROM pg_catalog.pg_stat_user_tables;

INSERT INTO pg_catalog.pg_stat_user_indexes (relid, indexrelid, schemaname, relname, indexrelname)
  SELECT t.oid, c.oid, 'public', t.relname, c.relname
  FROM pg_catalog.pg_index i JOIN pg_catalog.pg_class c ON c.oid = i.indexrelid JOIN pg_catalog.pg_class t ON t.oid = i.indrelid;

INSERT INTO information_schema.tables (table_schema, table_name, table_type, is_insertable_into)
  SELECT n.nspname, c.relname, iif(c.relkind = 'v', 'VIEW', 'BASE TABLE'), iif(c.relkind = 'r' AND n.oid = 2200, 'YES', 'NO')
  FROM pg_catalog.pg_class c JOIN pg_catalog.pg_namespace n ON n.oid = c.relnamespace
  WHERE c.relkind IN ('r', 'v');

INSERT INTO information_schema.views (table_schema, table_name, view_definition)
  SELECT schemaname, viewname, definition FROM pg_catalog.pg_views;

INSERT INTO information_schema.columns (
    table_schema, table_name, column_name, ordinal_position, column_default, is_nullable, data_type,
    character_maximum_length, character_octet_length, numeric_precision, numeric_precision_radix, numeric_scale,
    datetime_precision, udt_name, dtd_identifier, is_identity, identity_generation, is_generated, generation_expression, is_updatable)
  SELECT n.nspname, c.relname, a.attname, a.attnum, iif(a.attgenerated = '', d.adbin, NULL),
    iif(a.attnotnull, 'NO', 'YES'), iif(t.typcategory = 'A', 'ARRAY', format_type(t.oid, NULL)),
    iif(t.typname IN ('varchar', 'bpchar') AND a.atttypmod > 0, a.atttypmod - 4, NULL),
    iif(t.typname IN ('text', 'varchar', 'bpchar'), 1073741824, NULL),
    CASE t.typname WHEN 'int2' THEN 16 WHEN 'int4' THEN 32 WHEN 'int8' THEN 64 WHEN 'float4' THEN 24 WHEN 'float8' THEN 53
      WHEN 'numeric' THEN iif(a.atttypmod > 0, a.atttypmod - 4 >> 16, NULL) END,
    CASE WHEN t.typname = 'numeric' THEN 10 WHEN t.typcategory = 'N' THEN 2 END,
    CASE WHEN t.typname LIKE 'int%' THEN 0 WHEN t.typname = 'numeric' AND a.atttypmod > 0 THEN a.atttypmod - 4 & 2047 END,
    CASE WHEN t.typname = 'date' THEN 0 WHEN t.typname LIKE 'time%' THEN 6 END,
    t.typname, a.attnum, iif(a.attidentity = '', 'NO', 'YES'), iif(a.attidentity = '', NULL, 'BY DEFAULT'),
    iif(a.attgenerated = '', 'NEVER', 'ALWAYS'), iif(a.attgenerated = '', NULL, d.adbin),
    iif(c.relkind = 'r' AND n.oid = 2200, 'YES', 'NO')
  FROM pg_catalog.pg_attribute a JOIN pg_catalog.pg_class c ON c.oid = a.attrelid
    JOIN pg_catalog.pg_namespace n ON n.oid = c.relnamespace JOIN pg_catalog.pg_type t ON t.oid = a.atttypid
    LEFT JOIN pg_catalog.pg_attrdef d ON d.adrelid = a.attrelid AND d.adnum = a.attnum
  WHERE c.relkind IN ('r', 'v');

INSERT INTO information_schema.table_constraints (constraint_schema, constraint_name, table_schema, table_name, constraint_type, enforced)
  SELECT 'public', o.conname, 'public', c.relname,
    CASE o.contype WHEN 'p' THEN 'PRIMARY KEY' WHEN 'u' THEN 'UNIQUE' WHEN 'c' THEN 'CHECK' ELSE 'FOREIGN KEY' END,
    iif(o.contype = 'f', 'NO', 'YES')
  FROM pg_catalog.pg_constraint o JOIN pg_catalog.pg_class c ON c.oid = o.conrelid;

INSERT INTO information_schema.key_column_usage (
    constraint_schema, constraint_name, table_schema, table_name, column_name, ordinal_position, position_in_unique_constraint)
  SELECT 'public', o.conname, 'public', c.relname, a.attname, k.key + 1, iif(o.contype = 'f', k.key + 1, NULL)
  FROM pg_catalog.pg_constraint o JOIN pg_catalog.pg_class c ON c.oid = o.conrelid JOIN json_each(o.conkey) k
    JOIN pg_catalog.pg_attribute a ON a.attrelid = c.oid AND a.attnum = k.value
  WHERE o.contype IN ('p', 'u', 'f');

INSERT INTO information_schema.constraint_column_usage (table_schema, table_name, column_name, constraint_schema, constraint_name)
  SELECT 'public', c.relname, a.attname, 'public', o.conname
  FROM pg_catalog.pg_constraint o JOIN pg_catalog.pg_class c ON c.oid = iif(o.contype = 'f', o.confrelid, o.conrelid)
    JOIN json_each(iif(o.contype = 'f', o.confkey, o.conkey)) k
    JOIN pg_catalog.pg_attribute a ON a.attrelid = c.oid AND a.attnum = k.value;

INSERT INTO information_schema.constraint_table_usage (table_schema, table_name, constraint_schema, constraint_name)
  SELECT 'public', c.relname, 'public', o.conname
  FROM pg_catalog.pg_constraint o JOIN pg_catalog.pg_class c ON c.oid = iif(o.contype = 'f', o.confrelid, o.conrelid);

INSERT INTO information_schema.referential_constraints (
    constraint_schema, constraint_name, unique_constraint_schema, unique_constraint_name, match_option, update_rule, delete_rule)
  SELECT 'public', o.conname, 'public', p.conname, 'NONE',
    CASE o.confupdtype WHEN 'c' THEN 'CASCADE' WHEN 'n' THEN 'SET NULL' WHEN 'd' THEN 'SET DEFAULT' WHEN 'r' THEN 'RESTRICT' ELSE 'NO ACTION' END,
    CASE o.confdeltype WHEN 'c' THEN 'CASCADE' WHEN 'n' THEN 'SET NULL' WHEN 'd' THEN 'SET DEFAULT' WHEN 'r' THEN 'RESTRICT' ELSE 'NO ACTION' END
  FROM pg_catalog.pg_constraint o
    LEFT JOIN pg_catalog.pg_constraint p ON p.conindid = o.conindid AND p.contype IN ('p', 'u')
  WHERE o.contype = 'f';

INSERT INTO information_schema.check_constraints (constraint_schema, constraint_name, check_clause)
  SELECT 'public', conname, '(' || conbin || ')' FROM pg_catalog.pg_constraint WHERE contype = 'c';

INSERT INTO information_schema.triggers (
    trigger_schema, trigger_name, event_manipulation, event_object_schema, event_object_table, action_statement,
    action_orientation, action_timing)
  SELECT 'public', t.tgname, CASE WHEN t.tgtype & 4 THEN 'INSERT' WHEN t.tgtype & 8 THEN 'DELETE' ELSE 'UPDATE' END,
    'public', c.relname, pg_get_triggerdef(t.oid), 'ROW',
    CASE WHEN t.tgtype & 2 THEN 'BEFORE' WHEN t.tgtype & 64 THEN 'INSTEAD OF' ELSE 'AFTER' END
  FROM pg_catalog.pg_trigger t JOIN pg_catalog.pg_class c ON c.oid = t.tgrelid;

INSERT INTO information_schema.table_privileges (table_schema, table_name, privilege_type)
  SELECT t.table_schema, t.table_name, p.value
  FROM information_schema.tables t JOIN json_each('["SELECT","INSERT","UPDATE","DELETE"]') p
  WHERE t.table_schema = 'public' AND (p.value = 'SELECT' OR t.is_insertable_into = 'YES');

INSERT INTO information_schema.role_table_grants (table_schema, table_name, privilege_type)
  SELECT table_schema, table_name, privilege_type FROM information_schema.table_privileges;
