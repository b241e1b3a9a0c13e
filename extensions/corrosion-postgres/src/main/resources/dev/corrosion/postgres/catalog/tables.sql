-- Tables of PostgreSQL 17 with the columns of versions 15 to 18. Types are those of PostgreSQL, with an additional "text" where SQLite
-- would take a name of digits for a number. Computed columns depend on the session.
-- Those without a tableoid are views in PostgreSQL.

CREATE TABLE information_schema.administrable_role_authorizations (
  grantee name text, role_name name text, is_grantable varchar);

CREATE TABLE information_schema.applicable_roles (
  grantee name text, role_name name text, is_grantable varchar);

CREATE TABLE information_schema.attributes (
  udt_catalog name text AS (current_database()), udt_schema name text, udt_name name text, attribute_name name text,
  ordinal_position int4, attribute_default varchar, is_nullable varchar, data_type varchar, character_maximum_length int4,
  character_octet_length int4, character_set_catalog name text, character_set_schema name text, character_set_name name text,
  collation_catalog name text, collation_schema name text, collation_name name text, numeric_precision int4,
  numeric_precision_radix int4, numeric_scale int4, datetime_precision int4, interval_type varchar, interval_precision int4,
  attribute_udt_catalog name text, attribute_udt_schema name text, attribute_udt_name name text, scope_catalog name text,
  scope_schema name text, scope_name name text, maximum_cardinality int4, dtd_identifier name text,
  is_derived_reference_attribute varchar);

CREATE TABLE information_schema.character_sets (
  character_set_catalog name text, character_set_schema name text, character_set_name name text, character_repertoire name text,
  form_of_use name text, default_collate_catalog name text, default_collate_schema name text DEFAULT 'pg_catalog',
  default_collate_name name text DEFAULT 'C');

CREATE TABLE information_schema.check_constraints (
  constraint_catalog name text AS (current_database()), constraint_schema name text, constraint_name name text, check_clause varchar);

CREATE TABLE information_schema.collation_character_set_applicability (
  collation_catalog name text, collation_schema name text, collation_name name text, character_set_catalog name text,
  character_set_schema name text, character_set_name name text);

CREATE TABLE information_schema.collations (
  collation_catalog name text, collation_schema name text, collation_name name text, pad_attribute varchar);

CREATE TABLE information_schema.column_domain_usage (
  domain_catalog name text, domain_schema name text, domain_name name text, table_catalog name text AS (current_database()),
  table_schema name text, table_name name text, column_name name text);

CREATE TABLE information_schema.column_options (
  table_catalog name text AS (current_database()), table_schema name text, table_name name text, column_name name text,
  option_name name text, option_value varchar);

CREATE TABLE information_schema.column_privileges (
  grantor name text, grantee name text, table_catalog name text AS (current_database()), table_schema name text, table_name name text,
  column_name name text, privilege_type varchar, is_grantable varchar);

CREATE TABLE information_schema.column_udt_usage (
  udt_catalog name text AS (current_database()), udt_schema name text, udt_name name text,
  table_catalog name text AS (current_database()), table_schema name text, table_name name text, column_name name text);

CREATE TABLE information_schema.columns (
  table_catalog name text AS (current_database()), table_schema name text, table_name name text, column_name name text,
  ordinal_position int4, column_default varchar, is_nullable varchar, data_type varchar, character_maximum_length int4,
  character_octet_length int4, numeric_precision int4, numeric_precision_radix int4, numeric_scale int4, datetime_precision int4,
  interval_type varchar, interval_precision int4, character_set_catalog name text, character_set_schema name text,
  character_set_name name text, collation_catalog name text, collation_schema name text, collation_name name text,
  domain_catalog name text, domain_schema name text, domain_name name text, udt_catalog name text AS (current_database()),
  udt_schema name text DEFAULT 'pg_catalog', udt_name name text, scope_catalog name text, scope_schema name text, scope_name name text,
  maximum_cardinality int4, dtd_identifier name text, is_self_referencing varchar DEFAULT 'NO', is_identity varchar,
  identity_generation varchar, identity_start varchar, identity_increment varchar, identity_maximum varchar, identity_minimum varchar,
  identity_cycle varchar DEFAULT 'NO', is_generated varchar, generation_expression varchar, is_updatable varchar);

CREATE TABLE information_schema.constraint_column_usage (
  table_catalog name text AS (current_database()), table_schema name text, table_name name text, column_name name text,
  constraint_catalog name text AS (current_database()), constraint_schema name text, constraint_name name text);

CREATE TABLE information_schema.constraint_table_usage (
  table_catalog name text AS (current_database()), table_schema name text, table_name name text,
  constraint_catalog name text AS (current_database()), constraint_schema name text, constraint_name name text);

CREATE TABLE information_schema.domain_constraints (
  constraint_catalog name text AS (current_database()), constraint_schema name text, constraint_name name text,
  domain_catalog name text, domain_schema name text, domain_name name text, is_deferrable varchar, initially_deferred varchar);

CREATE TABLE information_schema.domain_udt_usage (
  udt_catalog name text AS (current_database()), udt_schema name text, udt_name name text, domain_catalog name text,
  domain_schema name text, domain_name name text);

CREATE TABLE information_schema.domains (
  domain_catalog name text, domain_schema name text, domain_name name text, data_type varchar, character_maximum_length int4,
  character_octet_length int4, character_set_catalog name text, character_set_schema name text, character_set_name name text,
  collation_catalog name text, collation_schema name text, collation_name name text, numeric_precision int4,
  numeric_precision_radix int4, numeric_scale int4, datetime_precision int4, interval_type varchar, interval_precision int4,
  domain_default varchar, udt_catalog name text AS (current_database()), udt_schema name text, udt_name name text,
  scope_catalog name text, scope_schema name text, scope_name name text, maximum_cardinality int4, dtd_identifier name text);

CREATE TABLE information_schema.element_types (
  object_catalog name text AS (current_database()), object_schema name text, object_name name text, object_type varchar,
  collection_type_identifier name text, data_type varchar, character_maximum_length int4, character_octet_length int4,
  character_set_catalog name text, character_set_schema name text, character_set_name name text, collation_catalog name text,
  collation_schema name text, collation_name name text, numeric_precision int4, numeric_precision_radix int4, numeric_scale int4,
  datetime_precision int4, interval_type varchar, interval_precision int4, udt_catalog name text AS (current_database()),
  udt_schema name text, udt_name name text, scope_catalog name text, scope_schema name text, scope_name name text,
  maximum_cardinality int4, dtd_identifier name text, domain_default varchar);

CREATE VIEW information_schema.enabled_roles AS SELECT current_user() AS role_name;

CREATE TABLE information_schema.foreign_data_wrapper_options (
  foreign_data_wrapper_catalog name text, foreign_data_wrapper_name name text, option_name name text, option_value varchar);

CREATE TABLE information_schema.foreign_data_wrappers (
  foreign_data_wrapper_catalog name text, foreign_data_wrapper_name name text, authorization_identifier name text, library_name varchar,
  foreign_data_wrapper_language varchar);

CREATE TABLE information_schema.foreign_server_options (
  foreign_server_catalog name text AS (current_database()), foreign_server_name name text, option_name name text, option_value varchar);

CREATE TABLE information_schema.foreign_servers (
  foreign_server_catalog name text AS (current_database()), foreign_server_name name text, foreign_data_wrapper_catalog name text,
  foreign_data_wrapper_name name text, foreign_server_type varchar, foreign_server_version varchar, authorization_identifier name text);

CREATE TABLE information_schema.foreign_table_options (
  foreign_table_catalog name text AS (current_database()), foreign_table_schema name text, foreign_table_name name text,
  option_name name text, option_value varchar);

CREATE TABLE information_schema.foreign_tables (
  foreign_table_catalog name text AS (current_database()), foreign_table_schema name text, foreign_table_name name text,
  foreign_server_catalog name text AS (current_database()), foreign_server_name name text);

CREATE VIEW information_schema.information_schema_catalog_name AS SELECT current_database() AS catalog_name;

CREATE TABLE information_schema.key_column_usage (
  constraint_catalog name text AS (current_database()), constraint_schema name text, constraint_name name text,
  table_catalog name text AS (current_database()), table_schema name text, table_name name text, column_name name text,
  ordinal_position int4, position_in_unique_constraint int4);

CREATE TABLE information_schema.parameters (
  specific_catalog name text AS (current_database()), specific_schema name text, specific_name name text, ordinal_position int4,
  parameter_mode varchar, is_result varchar, as_locator varchar, parameter_name name text, data_type varchar,
  character_maximum_length int4, character_octet_length int4, character_set_catalog name text, character_set_schema name text,
  character_set_name name text, collation_catalog name text, collation_schema name text, collation_name name text,
  numeric_precision int4, numeric_precision_radix int4, numeric_scale int4, datetime_precision int4, interval_type varchar,
  interval_precision int4, udt_catalog name text AS (current_database()), udt_schema name text, udt_name name text,
  scope_catalog name text, scope_schema name text, scope_name name text, maximum_cardinality int4, dtd_identifier name text,
  parameter_default varchar);

CREATE TABLE information_schema.referential_constraints (
  constraint_catalog name text AS (current_database()), constraint_schema name text, constraint_name name text,
  unique_constraint_catalog name text AS (current_database()), unique_constraint_schema name text, unique_constraint_name name text,
  match_option varchar, update_rule varchar, delete_rule varchar);

CREATE TABLE information_schema.role_column_grants (
  grantor name text, grantee name text, table_catalog name text AS (current_database()), table_schema name text, table_name name text,
  column_name name text, privilege_type varchar, is_grantable varchar);

CREATE TABLE information_schema.role_routine_grants (
  grantor name text, grantee name text, specific_catalog name text AS (current_database()), specific_schema name text,
  specific_name name text, routine_catalog name text AS (current_database()), routine_schema name text, routine_name name text,
  privilege_type varchar, is_grantable varchar);

CREATE TABLE information_schema.role_table_grants (
  grantor name text AS (current_user()), grantee name text AS (current_user()), table_catalog name text AS (current_database()),
  table_schema name text, table_name name text, privilege_type varchar, is_grantable varchar DEFAULT 'NO',
  with_hierarchy varchar DEFAULT 'NO');

CREATE TABLE information_schema.role_udt_grants (
  grantor name text, grantee name text, udt_catalog name text AS (current_database()), udt_schema name text, udt_name name text,
  privilege_type varchar, is_grantable varchar);

CREATE TABLE information_schema.role_usage_grants (
  grantor name text, grantee name text, object_catalog name text AS (current_database()), object_schema name text,
  object_name name text, object_type varchar, privilege_type varchar, is_grantable varchar);

CREATE TABLE information_schema.routine_privileges (
  grantor name text, grantee name text, specific_catalog name text AS (current_database()), specific_schema name text,
  specific_name name text, routine_catalog name text AS (current_database()), routine_schema name text, routine_name name text,
  privilege_type varchar, is_grantable varchar);

CREATE TABLE information_schema.routines (
  specific_catalog name text AS (current_database()), specific_schema name text, specific_name name text,
  routine_catalog name text AS (current_database()), routine_schema name text, routine_name name text, routine_type varchar,
  module_catalog name text, module_schema name text, module_name name text, udt_catalog name text AS (current_database()),
  udt_schema name text, udt_name name text, data_type varchar, character_maximum_length int4, character_octet_length int4,
  character_set_catalog name text, character_set_schema name text, character_set_name name text, collation_catalog name text,
  collation_schema name text, collation_name name text, numeric_precision int4, numeric_precision_radix int4, numeric_scale int4,
  datetime_precision int4, interval_type varchar, interval_precision int4, type_udt_catalog name text, type_udt_schema name text,
  type_udt_name name text, scope_catalog name text, scope_schema name text, scope_name name text, maximum_cardinality int4,
  dtd_identifier name text, routine_body varchar, routine_definition varchar, external_name varchar, external_language varchar,
  parameter_style varchar, is_deterministic varchar, sql_data_access varchar, is_null_call varchar, sql_path varchar,
  schema_level_routine varchar, max_dynamic_result_sets int4, is_user_defined_cast varchar, is_implicitly_invocable varchar,
  security_type varchar, to_sql_specific_catalog name text, to_sql_specific_schema name text, to_sql_specific_name name text,
  as_locator varchar, created timestamptz, last_altered timestamptz, new_savepoint_level varchar, is_udt_dependent varchar,
  result_cast_from_data_type varchar, result_cast_as_locator varchar, result_cast_char_max_length int4,
  result_cast_char_octet_length int4, result_cast_char_set_catalog name text, result_cast_char_set_schema name text,
  result_cast_char_set_name name text, result_cast_collation_catalog name text, result_cast_collation_schema name text,
  result_cast_collation_name name text, result_cast_numeric_precision int4, result_cast_numeric_precision_radix int4,
  result_cast_numeric_scale int4, result_cast_datetime_precision int4, result_cast_interval_type varchar,
  result_cast_interval_precision int4, result_cast_type_udt_catalog name text, result_cast_type_udt_schema name text,
  result_cast_type_udt_name name text, result_cast_scope_catalog name text, result_cast_scope_schema name text,
  result_cast_scope_name name text, result_cast_maximum_cardinality int4, result_cast_dtd_identifier name text);

CREATE TABLE information_schema.schemata (
  catalog_name name text AS (current_database()), schema_name name text, schema_owner name text AS (current_user()),
  default_character_set_catalog name text, default_character_set_schema name text, default_character_set_name name text,
  sql_path varchar);

CREATE TABLE information_schema.sequences (
  sequence_catalog name text AS (current_database()), sequence_schema name text, sequence_name name text, data_type varchar,
  numeric_precision int4, numeric_precision_radix int4, numeric_scale int4, start_value varchar, minimum_value varchar,
  maximum_value varchar, increment varchar, cycle_option varchar);

CREATE TABLE information_schema.sql_features (
  feature_id varchar, feature_name varchar, sub_feature_id varchar, sub_feature_name varchar, is_supported varchar,
  is_verified_by varchar, comments varchar, tableoid oid AS (13511));

CREATE TABLE information_schema.sql_implementation_info (
  implementation_info_id varchar, implementation_info_name varchar, integer_value int4, character_value varchar, comments varchar,
  tableoid oid AS (13516));

CREATE TABLE information_schema.sql_sizing (
  sizing_id int4, sizing_name varchar, supported_value int4, comments varchar, tableoid oid AS (13526));

CREATE TABLE information_schema.table_constraints (
  constraint_catalog name text AS (current_database()), constraint_schema name text, constraint_name name text,
  table_catalog name text AS (current_database()), table_schema name text, table_name name text, constraint_type varchar,
  is_deferrable varchar DEFAULT 'NO', initially_deferred varchar DEFAULT 'NO', enforced varchar, nulls_distinct varchar);

CREATE TABLE information_schema.table_privileges (
  grantor name text AS (current_user()), grantee name text AS (current_user()), table_catalog name text AS (current_database()),
  table_schema name text, table_name name text, privilege_type varchar, is_grantable varchar DEFAULT 'NO',
  with_hierarchy varchar DEFAULT 'NO');

CREATE TABLE information_schema.tables (
  table_catalog name text AS (current_database()), table_schema name text, table_name name text, table_type varchar,
  self_referencing_column_name name text, reference_generation varchar, user_defined_type_catalog name text AS (current_database()),
  user_defined_type_schema name text, user_defined_type_name name text, is_insertable_into varchar, is_typed varchar DEFAULT 'NO',
  commit_action varchar);

CREATE TABLE information_schema.triggered_update_columns (
  trigger_catalog name text AS (current_database()), trigger_schema name text, trigger_name name text,
  event_object_catalog name text AS (current_database()), event_object_schema name text, event_object_table name text,
  event_object_column name text);

CREATE TABLE information_schema.triggers (
  trigger_catalog name text AS (current_database()), trigger_schema name text, trigger_name name text, event_manipulation varchar,
  event_object_catalog name text AS (current_database()), event_object_schema name text, event_object_table name text,
  action_order int4, action_condition varchar, action_statement varchar, action_orientation varchar, action_timing varchar,
  action_reference_old_table name text, action_reference_new_table name text, action_reference_old_row name text,
  action_reference_new_row name text, created timestamptz);

CREATE TABLE information_schema.udt_privileges (
  grantor name text, grantee name text, udt_catalog name text AS (current_database()), udt_schema name text, udt_name name text,
  privilege_type varchar, is_grantable varchar);

CREATE TABLE information_schema.usage_privileges (
  grantor name text, grantee name text, object_catalog name text AS (current_database()), object_schema name text,
  object_name name text, object_type varchar, privilege_type varchar, is_grantable varchar);

CREATE TABLE information_schema.user_defined_types (
  user_defined_type_catalog name text AS (current_database()), user_defined_type_schema name text, user_defined_type_name name text,
  user_defined_type_category varchar, is_instantiable varchar, is_final varchar, ordering_form varchar, ordering_category varchar,
  ordering_routine_catalog name text, ordering_routine_schema name text, ordering_routine_name name text, reference_type varchar,
  data_type varchar, character_maximum_length int4, character_octet_length int4, character_set_catalog name text,
  character_set_schema name text, character_set_name name text, collation_catalog name text, collation_schema name text,
  collation_name name text, numeric_precision int4, numeric_precision_radix int4, numeric_scale int4, datetime_precision int4,
  interval_type varchar, interval_precision int4, source_dtd_identifier name text, ref_dtd_identifier name text);

CREATE TABLE information_schema.user_mapping_options (
  authorization_identifier name text, foreign_server_catalog name text AS (current_database()), foreign_server_name name text,
  option_name name text, option_value varchar);

CREATE TABLE information_schema.user_mappings (
  authorization_identifier name text, foreign_server_catalog name text AS (current_database()), foreign_server_name name text);

CREATE TABLE information_schema.view_column_usage (
  view_catalog name text AS (current_database()), view_schema name text, view_name name text,
  table_catalog name text AS (current_database()), table_schema name text, table_name name text, column_name name text);

CREATE TABLE information_schema.view_table_usage (
  view_catalog name text AS (current_database()), view_schema name text, view_name name text,
  table_catalog name text AS (current_database()), table_schema name text, table_name name text);

CREATE TABLE information_schema.views (
  table_catalog name text AS (current_database()), table_schema name text, table_name name text, view_definition varchar,
  check_option varchar DEFAULT 'NONE', is_updatable varchar DEFAULT 'NO', is_insertable_into varchar DEFAULT 'NO',
  is_trigger_updatable varchar DEFAULT 'NO', is_trigger_deletable varchar DEFAULT 'NO', is_trigger_insertable_into varchar DEFAULT 'NO');

CREATE TABLE pg_catalog.pg_aggregate (
  aggfnoid regproc, aggkind char text, aggnumdirectargs int2, aggtransfn regproc, aggfinalfn regproc, aggcombinefn regproc,
  aggserialfn regproc, aggdeserialfn regproc, aggmtransfn regproc, aggminvtransfn regproc, aggmfinalfn regproc, aggfinalextra bool,
  aggmfinalextra bool, aggfinalmodify char text, aggmfinalmodify char text, aggsortop oid, aggtranstype oid, aggtransspace int4,
  aggmtranstype oid, aggmtransspace int4, agginitval text, aggminitval text, tableoid oid AS (2600));

CREATE TABLE pg_catalog.pg_am (
  oid oid, amname name text, amhandler regproc, amtype char text, tableoid oid AS (2601));

CREATE TABLE pg_catalog.pg_amop (
  oid oid, amopfamily oid, amoplefttype oid, amoprighttype oid, amopstrategy int2, amoppurpose char text, amopopr oid, amopmethod oid,
  amopsortfamily oid, tableoid oid AS (2602));

CREATE TABLE pg_catalog.pg_amproc (
  oid oid, amprocfamily oid, amproclefttype oid, amprocrighttype oid, amprocnum int2, amproc regproc, tableoid oid AS (2603));

CREATE TABLE pg_catalog.pg_attrdef (
  oid oid, adrelid oid, adnum int2, adbin pg_node_tree text, tableoid oid AS (2604));

CREATE TABLE pg_catalog.pg_attribute (
  attrelid oid DEFAULT 0, attname name text DEFAULT '', atttypid oid DEFAULT 0, attlen int2 DEFAULT 0, attnum int2 DEFAULT 0,
  atttypmod int4 DEFAULT -1, attndims int2 DEFAULT 0, attbyval bool DEFAULT 0, attalign char text DEFAULT 'i',
  attstorage char text DEFAULT '', attcompression char text DEFAULT '', attnotnull bool DEFAULT 0, atthasdef bool DEFAULT 0,
  atthasmissing bool DEFAULT 0, attidentity char text DEFAULT '', attgenerated char text DEFAULT '', attisdropped bool DEFAULT 0,
  attislocal bool DEFAULT 1, attinhcount int2 DEFAULT 0, attcollation oid DEFAULT 0, attstattarget int2, attacl _aclitem,
  attoptions _text, attfdwoptions _text, attmissingval text, attcacheoff int4 DEFAULT -1, tableoid oid AS (1249));

CREATE TABLE pg_catalog.pg_auth_members (
  oid oid, roleid oid, member oid, grantor oid, admin_option bool, inherit_option bool, set_option bool, tableoid oid AS (1261));

CREATE TABLE pg_catalog.pg_authid (
  oid oid, rolname name text AS (current_user()), rolsuper bool DEFAULT 0, rolinherit bool DEFAULT 1, rolcreaterole bool DEFAULT 0,
  rolcreatedb bool DEFAULT 0, rolcanlogin bool DEFAULT 1, rolreplication bool DEFAULT 0, rolbypassrls bool DEFAULT 0,
  rolconnlimit int4 DEFAULT -1, rolpassword text, rolvaliduntil timestamptz, tableoid oid AS (1260));

CREATE TABLE pg_catalog.pg_available_extension_versions (
  name name text, version text, installed bool, superuser bool, trusted bool, relocatable bool, schema name text, requires _name,
  comment text);

CREATE TABLE pg_catalog.pg_available_extensions (
  name name text, default_version text, installed_version text, comment text);

CREATE TABLE pg_catalog.pg_cast (
  oid oid, castsource oid, casttarget oid, castfunc oid, castcontext char text, castmethod char text, tableoid oid AS (2605));

CREATE TABLE pg_catalog.pg_class (
  oid oid, relname name text DEFAULT '', relnamespace oid DEFAULT 2200, reltype oid DEFAULT 0, reloftype oid DEFAULT 0,
  relowner oid DEFAULT 10, relam oid DEFAULT 0, relfilenode oid DEFAULT 0, reltablespace oid DEFAULT 0, relpages int4 DEFAULT 0,
  reltuples float4 DEFAULT -1, relallvisible int4 DEFAULT 0, relallfrozen int4 DEFAULT 0, reltoastrelid oid DEFAULT 0,
  relhasindex bool DEFAULT 0, relisshared bool DEFAULT 0, relpersistence char text DEFAULT 'p', relkind char text DEFAULT '',
  relnatts int2 DEFAULT 0, relchecks int2 DEFAULT 0, relhasrules bool DEFAULT 0, relhastriggers bool DEFAULT 0,
  relhassubclass bool DEFAULT 0, relrowsecurity bool DEFAULT 0, relforcerowsecurity bool DEFAULT 0, relispopulated bool DEFAULT 1,
  relreplident char text DEFAULT 'd', relispartition bool DEFAULT 0, relrewrite oid DEFAULT 0, relfrozenxid xid DEFAULT 0,
  relminmxid xid DEFAULT 0, relacl _aclitem, reloptions _text, relpartbound pg_node_tree text, tableoid oid AS (1259));

CREATE TABLE pg_catalog.pg_collation (
  oid oid, collname name text DEFAULT '', collnamespace oid DEFAULT 0, collowner oid DEFAULT 10, collprovider char text DEFAULT '',
  collisdeterministic bool DEFAULT 1, collencoding int4 DEFAULT 0, collcollate text DEFAULT 'C', collctype text DEFAULT 'C',
  colllocale text, collicurules text, collversion text, colliculocale text, tableoid oid AS (3456));

CREATE TABLE pg_catalog.pg_constraint (
  oid oid, conname name text DEFAULT '', connamespace oid DEFAULT 2200, contype char text DEFAULT '', condeferrable bool DEFAULT 0,
  condeferred bool DEFAULT 0, conenforced bool DEFAULT 1, convalidated bool DEFAULT 1, conrelid oid DEFAULT 0, contypid oid DEFAULT 0,
  conindid oid DEFAULT 0, conparentid oid DEFAULT 0, confrelid oid DEFAULT 0, confupdtype char text DEFAULT '',
  confdeltype char text DEFAULT '', confmatchtype char text DEFAULT '', conislocal bool DEFAULT 1, coninhcount int2 DEFAULT 0,
  connoinherit bool DEFAULT 0, conperiod bool DEFAULT 0, conkey _int2, confkey _int2, conpfeqop _oid, conppeqop _oid, conffeqop _oid,
  confdelsetcols _int2, conexclop _oid, conbin pg_node_tree text, tableoid oid AS (2606));

CREATE TABLE pg_catalog.pg_conversion (
  oid oid, conname name text, connamespace oid, conowner oid, conforencoding int4, contoencoding int4, conproc regproc, condefault bool,
  tableoid oid AS (2607));

CREATE TABLE pg_catalog.pg_cursors (
  name text, statement text, is_holdable bool, is_binary bool, is_scrollable bool, creation_time timestamptz);

CREATE TABLE pg_catalog.pg_database (
  oid oid, datname name text AS (current_database()), datdba oid DEFAULT 10, encoding int4 DEFAULT 6,
  datlocprovider char text DEFAULT 'c', datistemplate bool DEFAULT 0, datallowconn bool DEFAULT 1, dathasloginevt bool DEFAULT 0,
  datconnlimit int4 DEFAULT -1, datfrozenxid xid DEFAULT 0, datminmxid xid DEFAULT 0, dattablespace oid DEFAULT 1663,
  datcollate text DEFAULT 'C', datctype text DEFAULT 'C', datlocale text, daticurules text, datcollversion text, datacl _aclitem,
  daticulocale text, tableoid oid AS (1262));

CREATE TABLE pg_catalog.pg_db_role_setting (
  setdatabase oid, setrole oid, setconfig _text, tableoid oid AS (2964));

CREATE TABLE pg_catalog.pg_default_acl (
  oid oid, defaclrole oid, defaclnamespace oid, defaclobjtype char text, defaclacl _aclitem, tableoid oid AS (826));

CREATE TABLE pg_catalog.pg_depend (
  classid oid, objid oid, objsubid int4, refclassid oid, refobjid oid, refobjsubid int4, deptype char text, tableoid oid AS (2608));

CREATE TABLE pg_catalog.pg_description (
  objoid oid, classoid oid, objsubid int4, description text, tableoid oid AS (2609));

CREATE TABLE pg_catalog.pg_enum (
  oid oid, enumtypid oid, enumsortorder float4, enumlabel name text, tableoid oid AS (3501));

CREATE TABLE pg_catalog.pg_event_trigger (
  oid oid, evtname name text, evtevent name text, evtowner oid, evtfoid oid, evtenabled char text, evttags _text, tableoid oid AS (3466));

CREATE TABLE pg_catalog.pg_extension (
  oid oid, extname name text, extowner oid, extnamespace oid, extrelocatable bool, extversion text, extconfig _oid, extcondition _text,
  tableoid oid AS (3079));

CREATE TABLE pg_catalog.pg_foreign_data_wrapper (
  oid oid, fdwname name text, fdwowner oid, fdwhandler oid, fdwvalidator oid, fdwacl _aclitem, fdwoptions _text, tableoid oid AS (2328));

CREATE TABLE pg_catalog.pg_foreign_server (
  oid oid, srvname name text, srvowner oid, srvfdw oid, srvtype text, srvversion text, srvacl _aclitem, srvoptions _text,
  tableoid oid AS (1417));

CREATE TABLE pg_catalog.pg_foreign_table (
  ftrelid oid, ftserver oid, ftoptions _text, tableoid oid AS (3118));

CREATE TABLE pg_catalog.pg_group (
  groname name text, grosysid oid, grolist _oid);

CREATE TABLE pg_catalog.pg_index (
  indexrelid oid DEFAULT 0, indrelid oid DEFAULT 0, indnatts int2 DEFAULT 0, indnkeyatts int2 DEFAULT 0, indisunique bool DEFAULT 0,
  indnullsnotdistinct bool DEFAULT 0, indisprimary bool DEFAULT 0, indisexclusion bool DEFAULT 0, indimmediate bool DEFAULT 1,
  indisclustered bool DEFAULT 0, indisvalid bool DEFAULT 1, indcheckxmin bool DEFAULT 0, indisready bool DEFAULT 1,
  indislive bool DEFAULT 1, indisreplident bool DEFAULT 0, indkey int2vector DEFAULT 0, indcollation oidvector DEFAULT 0,
  indclass oidvector DEFAULT 0, indoption int2vector DEFAULT 0, indexprs pg_node_tree text, indpred pg_node_tree text,
  tableoid oid AS (2610));

CREATE TABLE pg_catalog.pg_indexes (
  schemaname name text, tablename name text, indexname name text, tablespace name text, indexdef text);

CREATE TABLE pg_catalog.pg_inherits (
  inhrelid oid, inhparent oid, inhseqno int4, inhdetachpending bool, tableoid oid AS (2611));

CREATE TABLE pg_catalog.pg_language (
  oid oid, lanname name text DEFAULT '', lanowner oid DEFAULT 10, lanispl bool DEFAULT 0, lanpltrusted bool DEFAULT 1,
  lanplcallfoid oid DEFAULT 0, laninline oid DEFAULT 0, lanvalidator oid DEFAULT 0, lanacl _aclitem, tableoid oid AS (2612));

CREATE TABLE pg_catalog.pg_largeobject_metadata (
  oid oid, lomowner oid, lomacl _aclitem, tableoid oid AS (2995));

CREATE TABLE pg_catalog.pg_locks (
  locktype text, database oid, relation oid, page int4, tuple int2, virtualxid text, transactionid xid, classid oid, objid oid,
  objsubid int2, virtualtransaction text, pid int4, mode text, granted bool, fastpath bool, waitstart timestamptz);

CREATE TABLE pg_catalog.pg_matviews (
  schemaname name text, matviewname name text, matviewowner name text, tablespace name text, hasindexes bool, ispopulated bool,
  definition text);

CREATE TABLE pg_catalog.pg_namespace (
  oid oid, nspname name text DEFAULT '', nspowner oid DEFAULT 10, nspacl _aclitem, tableoid oid AS (2615));

CREATE TABLE pg_catalog.pg_opclass (
  oid oid, opcmethod oid DEFAULT 0, opcname name text DEFAULT '', opcnamespace oid DEFAULT 0, opcowner oid DEFAULT 10,
  opcfamily oid DEFAULT 0, opcintype oid DEFAULT 0, opcdefault bool DEFAULT 0, opckeytype oid DEFAULT 0, tableoid oid AS (2616));

CREATE TABLE pg_catalog.pg_operator (
  oid oid, oprname name text, oprnamespace oid, oprowner oid, oprkind char text, oprcanmerge bool, oprcanhash bool, oprleft oid,
  oprright oid, oprresult oid, oprcom oid, oprnegate oid, oprcode regproc, oprrest regproc, oprjoin regproc, tableoid oid AS (2617));

CREATE TABLE pg_catalog.pg_opfamily (
  oid oid, opfmethod oid, opfname name text, opfnamespace oid, opfowner oid, tableoid oid AS (2753));

CREATE TABLE pg_catalog.pg_partitioned_table (
  partrelid oid, partstrat char text, partnatts int2, partdefid oid, partattrs int2vector, partclass oidvector, partcollation oidvector,
  partexprs pg_node_tree text, tableoid oid AS (3350));

CREATE TABLE pg_catalog.pg_policies (
  schemaname name text, tablename name text, policyname name text, permissive text, roles _name, cmd text, qual text, with_check text);

CREATE TABLE pg_catalog.pg_policy (
  oid oid, polname name text, polrelid oid, polcmd char text, polpermissive bool, polroles _oid, polqual pg_node_tree text,
  polwithcheck pg_node_tree text, tableoid oid AS (3256));

CREATE TABLE pg_catalog.pg_prepared_statements (
  name text, statement text, prepare_time timestamptz, parameter_types _regtype, result_types _regtype, from_sql bool,
  generic_plans int8, custom_plans int8);

CREATE TABLE pg_catalog.pg_prepared_xacts (
  "transaction" xid, gid text, prepared timestamptz, owner name text, database name text);

CREATE TABLE pg_catalog.pg_proc (
  oid oid, proname name text DEFAULT '', pronamespace oid DEFAULT 11, proowner oid DEFAULT 10, prolang oid DEFAULT 12,
  procost float4 DEFAULT 1, prorows float4 DEFAULT 0, provariadic oid DEFAULT 0, prosupport regproc DEFAULT 0,
  prokind char text DEFAULT 'f', prosecdef bool DEFAULT 0, proleakproof bool DEFAULT 0, proisstrict bool DEFAULT 1,
  proretset bool DEFAULT 0, provolatile char text DEFAULT 'i', proparallel char text DEFAULT 's', pronargs int2 DEFAULT 0,
  pronargdefaults int2 DEFAULT 0, prorettype oid DEFAULT 0, proargtypes oidvector DEFAULT 0, proallargtypes _oid, proargmodes _char,
  proargnames _text, proargdefaults pg_node_tree text, protrftypes _oid, prosrc text DEFAULT '', probin text,
  prosqlbody pg_node_tree text, proconfig _text, proacl _aclitem, tableoid oid AS (1255));

CREATE TABLE pg_catalog.pg_publication (
  oid oid, pubname name text, pubowner oid, puballtables bool, pubinsert bool, pubupdate bool, pubdelete bool, pubtruncate bool,
  pubviaroot bool, pubgencols char text, tableoid oid AS (6104));

CREATE TABLE pg_catalog.pg_publication_namespace (
  oid oid, pnpubid oid, pnnspid oid, tableoid oid AS (6237));

CREATE TABLE pg_catalog.pg_publication_rel (
  oid oid, prpubid oid, prrelid oid, prqual pg_node_tree text, prattrs int2vector, tableoid oid AS (6106));

CREATE TABLE pg_catalog.pg_publication_tables (
  pubname name text, schemaname name text, tablename name text, attnames _name, rowfilter text);

CREATE TABLE pg_catalog.pg_range (
  rngtypid oid, rngsubtype oid, rngmultitypid oid, rngcollation oid, rngsubopc oid, rngcanonical regproc, rngsubdiff regproc,
  tableoid oid AS (3541));

CREATE TABLE pg_catalog.pg_replication_slots (
  slot_name name text, plugin name text, slot_type text, datoid oid, database name text, temporary bool, active bool, active_pid int4,
  xmin xid, catalog_xmin xid, restart_lsn text, confirmed_flush_lsn text, wal_status text, safe_wal_size int8, two_phase bool,
  two_phase_at text, inactive_since timestamptz, conflicting bool, invalidation_reason text, failover bool, synced bool);

CREATE TABLE pg_catalog.pg_rewrite (
  oid oid, rulename name text, ev_class oid, ev_type char text, ev_enabled char text, is_instead bool, ev_qual pg_node_tree text,
  ev_action pg_node_tree text, tableoid oid AS (2618));

CREATE TABLE pg_catalog.pg_roles (
  rolname name text AS (current_user()), rolsuper bool DEFAULT 0, rolinherit bool DEFAULT 1, rolcreaterole bool DEFAULT 0,
  rolcreatedb bool DEFAULT 0, rolcanlogin bool DEFAULT 1, rolreplication bool DEFAULT 0, rolconnlimit int4 DEFAULT -1,
  rolpassword text DEFAULT '********', rolvaliduntil timestamptz, rolbypassrls bool DEFAULT 0, rolconfig _text, oid oid);

CREATE TABLE pg_catalog.pg_rules (
  schemaname name text, tablename name text, rulename name text, definition text);

CREATE TABLE pg_catalog.pg_seclabel (
  objoid oid, classoid oid, objsubid int4, provider text, label text, tableoid oid AS (3596));

CREATE TABLE pg_catalog.pg_seclabels (
  objoid oid, classoid oid, objsubid int4, objtype text, objnamespace oid, objname text, provider text, label text);

CREATE TABLE pg_catalog.pg_sequence (
  seqrelid oid, seqtypid oid, seqstart int8, seqincrement int8, seqmax int8, seqmin int8, seqcache int8, seqcycle bool,
  tableoid oid AS (2224));

CREATE TABLE pg_catalog.pg_sequences (
  schemaname name text, sequencename name text, sequenceowner name text, data_type regtype, start_value int8, min_value int8,
  max_value int8, increment_by int8, cycle bool, cache_size int8, last_value int8);

CREATE TABLE pg_catalog.pg_settings (
  name text, setting text AS (current_setting(name, 1)), unit text, category text DEFAULT 'Corrosion', short_desc text, extra_desc text,
  context text DEFAULT 'user', vartype text DEFAULT 'string', source text DEFAULT 'default', min_val text, max_val text, enumvals _text,
  boot_val text, reset_val text, sourcefile text, sourceline int4, pending_restart bool DEFAULT 0);

CREATE TABLE pg_catalog.pg_shadow (
  usename name text, usesysid oid, usecreatedb bool, usesuper bool, userepl bool, usebypassrls bool, passwd text, valuntil timestamptz,
  useconfig _text);

CREATE TABLE pg_catalog.pg_shdepend (
  dbid oid, classid oid, objid oid, objsubid int4, refclassid oid, refobjid oid, deptype char text, tableoid oid AS (1214));

CREATE TABLE pg_catalog.pg_shdescription (
  objoid oid, classoid oid, description text, tableoid oid AS (2396));

CREATE TABLE pg_catalog.pg_shseclabel (
  objoid oid, classoid oid, provider text, label text, tableoid oid AS (3592));

CREATE TABLE pg_catalog.pg_stat_activity (
  datid oid DEFAULT 5, datname name text AS (current_database()), pid int4 AS (pg_backend_pid()), leader_pid int4,
  usesysid oid DEFAULT 10, usename name text AS (current_user()), application_name text AS (current_setting('application_name', 1)),
  client_addr text, client_hostname text, client_port int4, backend_start timestamptz, xact_start timestamptz, query_start timestamptz,
  state_change timestamptz, wait_event_type text, wait_event text, state text, backend_xid xid, backend_xmin xid, query_id int8,
  query text, backend_type text);

CREATE TABLE pg_catalog.pg_stat_all_indexes (
  relid oid, indexrelid oid, schemaname name text, relname name text, indexrelname name text, idx_scan int8, last_idx_scan timestamptz,
  idx_tup_read int8, idx_tup_fetch int8);

CREATE TABLE pg_catalog.pg_stat_all_tables (
  relid oid, schemaname name text, relname name text, seq_scan int8 DEFAULT 0, last_seq_scan timestamptz, seq_tup_read int8 DEFAULT 0,
  idx_scan int8 DEFAULT 0, last_idx_scan timestamptz, idx_tup_fetch int8 DEFAULT 0, n_tup_ins int8 DEFAULT 0, n_tup_upd int8 DEFAULT 0,
  n_tup_del int8 DEFAULT 0, n_tup_hot_upd int8 DEFAULT 0, n_tup_newpage_upd int8 DEFAULT 0, n_live_tup int8 DEFAULT 0,
  n_dead_tup int8 DEFAULT 0, n_mod_since_analyze int8 DEFAULT 0, n_ins_since_vacuum int8 DEFAULT 0, last_vacuum timestamptz,
  last_autovacuum timestamptz, last_analyze timestamptz, last_autoanalyze timestamptz, vacuum_count int8 DEFAULT 0,
  autovacuum_count int8 DEFAULT 0, analyze_count int8 DEFAULT 0, autoanalyze_count int8 DEFAULT 0, total_vacuum_time float8,
  total_autovacuum_time float8, total_analyze_time float8, total_autoanalyze_time float8);

CREATE TABLE pg_catalog.pg_stat_bgwriter (
  buffers_clean int8, maxwritten_clean int8, buffers_alloc int8, stats_reset timestamptz, checkpoints_timed int8, checkpoints_req int8,
  checkpoint_write_time float8, checkpoint_sync_time float8, buffers_checkpoint int8, buffers_backend int8, buffers_backend_fsync int8);

CREATE TABLE pg_catalog.pg_stat_database (
  datid oid, datname name text AS (current_database()), numbackends int4, xact_commit int8, xact_rollback int8, blks_read int8,
  blks_hit int8, tup_returned int8, tup_fetched int8, tup_inserted int8, tup_updated int8, tup_deleted int8, conflicts int8,
  temp_files int8, temp_bytes int8, deadlocks int8, checksum_failures int8, checksum_last_failure timestamptz, blk_read_time float8,
  blk_write_time float8, session_time float8, active_time float8, idle_in_transaction_time float8, sessions int8,
  sessions_abandoned int8, sessions_fatal int8, sessions_killed int8, parallel_workers_to_launch int8, parallel_workers_launched int8,
  stats_reset timestamptz);

CREATE TABLE pg_catalog.pg_stat_progress_analyze (
  pid int4, datid oid, datname name text, relid oid, phase text, sample_blks_total int8, sample_blks_scanned int8, ext_stats_total int8,
  ext_stats_computed int8, child_tables_total int8, child_tables_done int8, current_child_table_relid oid, delay_time float8);

CREATE TABLE pg_catalog.pg_stat_progress_create_index (
  pid int4, datid oid, datname name text, relid oid, index_relid oid, command text, phase text, lockers_total int8, lockers_done int8,
  current_locker_pid int8, blocks_total int8, blocks_done int8, tuples_total int8, tuples_done int8, partitions_total int8,
  partitions_done int8);

CREATE TABLE pg_catalog.pg_stat_progress_vacuum (
  pid int4, datid oid, datname name text, relid oid, phase text, heap_blks_total int8, heap_blks_scanned int8, heap_blks_vacuumed int8,
  index_vacuum_count int8, max_dead_tuple_bytes int8, dead_tuple_bytes int8, num_dead_item_ids int8, indexes_total int8,
  indexes_processed int8, delay_time float8, max_dead_tuples int8, num_dead_tuples int8);

CREATE TABLE pg_catalog.pg_stat_replication (
  pid int4, usesysid oid, usename name text, application_name text, client_addr text, client_hostname text, client_port int4,
  backend_start timestamptz, backend_xmin xid, state text, sent_lsn text, write_lsn text, flush_lsn text, replay_lsn text,
  write_lag interval, flush_lag interval, replay_lag interval, sync_priority int4, sync_state text, reply_time timestamptz);

CREATE TABLE pg_catalog.pg_stat_ssl (
  pid int4, ssl bool, version text, cipher text, bits int4, client_dn text, client_serial numeric, issuer_dn text);

CREATE TABLE pg_catalog.pg_stat_user_functions (
  funcid oid, schemaname name text, funcname name text, calls int8, total_time float8, self_time float8);

CREATE TABLE pg_catalog.pg_stat_user_indexes (
  relid oid, indexrelid oid, schemaname name text, relname name text, indexrelname name text, idx_scan int8, last_idx_scan timestamptz,
  idx_tup_read int8, idx_tup_fetch int8);

CREATE TABLE pg_catalog.pg_stat_user_tables (
  relid oid, schemaname name text, relname name text, seq_scan int8 DEFAULT 0, last_seq_scan timestamptz, seq_tup_read int8 DEFAULT 0,
  idx_scan int8 DEFAULT 0, last_idx_scan timestamptz, idx_tup_fetch int8 DEFAULT 0, n_tup_ins int8 DEFAULT 0, n_tup_upd int8 DEFAULT 0,
  n_tup_del int8 DEFAULT 0, n_tup_hot_upd int8 DEFAULT 0, n_tup_newpage_upd int8 DEFAULT 0, n_live_tup int8 DEFAULT 0,
  n_dead_tup int8 DEFAULT 0, n_mod_since_analyze int8 DEFAULT 0, n_ins_since_vacuum int8 DEFAULT 0, last_vacuum timestamptz,
  last_autovacuum timestamptz, last_analyze timestamptz, last_autoanalyze timestamptz, vacuum_count int8 DEFAULT 0,
  autovacuum_count int8 DEFAULT 0, analyze_count int8 DEFAULT 0, autoanalyze_count int8 DEFAULT 0, total_vacuum_time float8,
  total_autovacuum_time float8, total_analyze_time float8, total_autoanalyze_time float8);

CREATE TABLE pg_catalog.pg_statio_all_indexes (
  relid oid, indexrelid oid, schemaname name text, relname name text, indexrelname name text, idx_blks_read int8, idx_blks_hit int8);

CREATE TABLE pg_catalog.pg_statio_all_sequences (
  relid oid, schemaname name text, relname name text, blks_read int8, blks_hit int8);

CREATE TABLE pg_catalog.pg_statio_all_tables (
  relid oid, schemaname name text, relname name text, heap_blks_read int8, heap_blks_hit int8, idx_blks_read int8, idx_blks_hit int8,
  toast_blks_read int8, toast_blks_hit int8, tidx_blks_read int8, tidx_blks_hit int8);

CREATE TABLE pg_catalog.pg_statio_user_indexes (
  relid oid, indexrelid oid, schemaname name text, relname name text, indexrelname name text, idx_blks_read int8, idx_blks_hit int8);

CREATE TABLE pg_catalog.pg_statio_user_sequences (
  relid oid, schemaname name text, relname name text, blks_read int8, blks_hit int8);

CREATE TABLE pg_catalog.pg_statio_user_tables (
  relid oid, schemaname name text, relname name text, heap_blks_read int8, heap_blks_hit int8, idx_blks_read int8, idx_blks_hit int8,
  toast_blks_read int8, toast_blks_hit int8, tidx_blks_read int8, tidx_blks_hit int8);

CREATE TABLE pg_catalog.pg_statistic_ext (
  oid oid, stxrelid oid, stxname name text, stxnamespace oid, stxowner oid, stxkeys int2vector, stxstattarget int2, stxkind _char,
  stxexprs pg_node_tree text, tableoid oid AS (3381));

CREATE TABLE pg_catalog.pg_stats (
  schemaname name text, tablename name text, attname name text, inherited bool, null_frac float4, avg_width int4, n_distinct float4,
  most_common_vals text, most_common_freqs _float4, histogram_bounds text, correlation float4, most_common_elems text,
  most_common_elem_freqs _float4, elem_count_histogram _float4, range_length_histogram text, range_empty_frac float4,
  range_bounds_histogram text);

CREATE TABLE pg_catalog.pg_subscription (
  oid oid, subdbid oid, subskiplsn text, subname name text, subowner oid, subenabled bool, subbinary bool, substream char text,
  subtwophasestate char text, subdisableonerr bool, subpasswordrequired bool, subrunasowner bool, subfailover bool, subconninfo text,
  subslotname name text, subsynccommit text, subpublications _text, suborigin text, tableoid oid AS (6100));

CREATE TABLE pg_catalog.pg_subscription_rel (
  srsubid oid, srrelid oid, srsubstate char text, srsublsn text, tableoid oid AS (6102));

CREATE TABLE pg_catalog.pg_tables (
  schemaname name text, tablename name text, tableowner name text AS (current_user()), tablespace name text, hasindexes bool,
  hasrules bool DEFAULT 0, hastriggers bool, rowsecurity bool DEFAULT 0);

CREATE TABLE pg_catalog.pg_tablespace (
  oid oid, spcname name text DEFAULT '', spcowner oid DEFAULT 10, spcacl _aclitem, spcoptions _text, tableoid oid AS (1213));

CREATE TABLE pg_catalog.pg_timezone_abbrevs (
  abbrev text, utc_offset interval, is_dst bool);

CREATE TABLE pg_catalog.pg_timezone_names (
  name text, abbrev text, utc_offset interval, is_dst bool);

CREATE TABLE pg_catalog.pg_trigger (
  oid oid, tgrelid oid DEFAULT 0, tgparentid oid DEFAULT 0, tgname name text DEFAULT '', tgfoid oid DEFAULT 0, tgtype int2 DEFAULT 0,
  tgenabled char text DEFAULT 'O', tgisinternal bool DEFAULT 0, tgconstrrelid oid DEFAULT 0, tgconstrindid oid DEFAULT 0,
  tgconstraint oid DEFAULT 0, tgdeferrable bool DEFAULT 0, tginitdeferred bool DEFAULT 0, tgnargs int2 DEFAULT 0,
  tgattr int2vector DEFAULT 0, tgargs bytea DEFAULT 0, tgqual pg_node_tree text, tgoldtable name text, tgnewtable name text,
  tableoid oid AS (2620));

CREATE TABLE pg_catalog.pg_ts_config (
  oid oid, cfgname name text, cfgnamespace oid, cfgowner oid, cfgparser oid, tableoid oid AS (3602));

CREATE TABLE pg_catalog.pg_ts_dict (
  oid oid, dictname name text, dictnamespace oid, dictowner oid, dicttemplate oid, dictinitoption text, tableoid oid AS (3600));

CREATE TABLE pg_catalog.pg_ts_parser (
  oid oid, prsname name text, prsnamespace oid, prsstart regproc, prstoken regproc, prsend regproc, prsheadline regproc,
  prslextype regproc, tableoid oid AS (3601));

CREATE TABLE pg_catalog.pg_ts_template (
  oid oid, tmplname name text, tmplnamespace oid, tmplinit regproc, tmpllexize regproc, tableoid oid AS (3764));

CREATE TABLE pg_catalog.pg_type (
  oid oid, typname name text DEFAULT '', typnamespace oid DEFAULT 11, typowner oid DEFAULT 10, typlen int2 DEFAULT 0,
  typbyval bool DEFAULT 0, typtype char text DEFAULT '', typcategory char text DEFAULT '', typispreferred bool DEFAULT 0,
  typisdefined bool DEFAULT 1, typdelim char text DEFAULT ',', typrelid oid DEFAULT 0, typsubscript regproc DEFAULT 0,
  typelem oid DEFAULT 0, typarray oid DEFAULT 0, typinput regproc DEFAULT 0, typoutput regproc DEFAULT 0, typreceive regproc DEFAULT 0,
  typsend regproc DEFAULT 0, typmodin regproc DEFAULT 0, typmodout regproc DEFAULT 0, typanalyze regproc DEFAULT 0,
  typalign char text DEFAULT '', typstorage char text DEFAULT '', typnotnull bool DEFAULT 0, typbasetype oid DEFAULT 0,
  typtypmod int4 DEFAULT -1, typndims int4 DEFAULT 0, typcollation oid DEFAULT 0, typdefaultbin pg_node_tree text, typdefault text,
  typacl _aclitem, tableoid oid AS (1247));

CREATE TABLE pg_catalog.pg_user (
  usename name text AS (current_user()), usesysid oid, usecreatedb bool DEFAULT 0, usesuper bool DEFAULT 0, userepl bool DEFAULT 0,
  usebypassrls bool DEFAULT 0, passwd text DEFAULT '********', valuntil timestamptz, useconfig _text);

CREATE TABLE pg_catalog.pg_user_mapping (
  oid oid, umuser oid, umserver oid, umoptions _text, tableoid oid AS (1418));

CREATE TABLE pg_catalog.pg_user_mappings (
  umid oid, srvid oid, srvname name text, umuser oid, usename name text, umoptions _text);

CREATE TABLE pg_catalog.pg_views (
  schemaname name text, viewname name text, viewowner name text AS (current_user()), definition text);

-- Functions without arguments that return rows
CREATE TABLE pg_catalog.pg_get_keywords (word text, catcode char text, barelabel bool, catdesc text, baredesc text);

CREATE INDEX pg_catalog.pg_class_oid_index ON pg_class (oid);
CREATE INDEX pg_catalog.pg_attribute_relid_attnum_index ON pg_attribute (attrelid, attnum);
CREATE INDEX pg_catalog.pg_type_oid_index ON pg_type (oid);
CREATE INDEX pg_catalog.pg_proc_oid_index ON pg_proc (oid);
CREATE INDEX pg_catalog.pg_attrdef_adrelid_adnum_index ON pg_attrdef (adrelid, adnum);
