package dev.corrosion.postgres.sql;

import dev.corrosion.postgres.type.PgType;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Functions about the schema and the session, which only the connection of the catalogue has, and the types of their results. */
final class CatalogFunctions {

    private static final Set<String> PREFIXES = Set.of("pg_", "has_", "to_reg", "inet_", "txid_", "row_security_");

    private static final Map<String, PgType> TYPES = new HashMap<>();

    static {
        put(
                PgType.BOOL,
                "pg_is_in_recovery",
                "pg_is_other_temp_schema",
                "row_security_active",
                "pg_has_role",
                "pg_cancel_backend",
                "pg_terminate_backend");
        put(
                PgType.NAME,
                "current_user",
                "session_user",
                "user",
                "current_role",
                "system_user",
                "current_schema",
                "current_database",
                "current_catalog",
                "pg_get_userbyid",
                "pg_encoding_to_char");
        put(PgType.NAME_ARRAY, "current_schemas");
        put(
                PgType.TEXT,
                "version",
                "format_type",
                "current_setting",
                "set_config",
                "obj_description",
                "col_description",
                "shobj_description",
                "quote_ident",
                "pg_size_pretty",
                "pg_get_expr",
                "pg_get_viewdef",
                "pg_get_indexdef",
                "pg_get_constraintdef",
                "pg_get_functiondef",
                "pg_get_triggerdef",
                "pg_get_ruledef",
                "pg_get_function_arguments",
                "pg_get_function_identity_arguments",
                "pg_get_function_result",
                "pg_get_partkeydef",
                "pg_get_statisticsobjdef_columns",
                "pg_tablespace_location",
                "inet_server_addr",
                "inet_client_addr",
                "pg_describe_object",
                "pg_get_serial_sequence");
        put(PgType.TEXT_ARRAY, "parse_ident");
        put(PgType.INT4, "pg_backend_pid", "inet_server_port", "inet_client_port", "pg_char_to_encoding");
        put(
                PgType.INT8,
                "txid_current",
                "txid_current_if_assigned",
                "pg_relation_size",
                "pg_table_size",
                "pg_total_relation_size",
                "pg_indexes_size",
                "pg_database_size",
                "pg_current_xact_id");
        put(
                PgType.OID,
                "to_regclass",
                "to_regtype",
                "to_regproc",
                "to_regnamespace",
                "to_regrole",
                "pg_my_temp_schema");
        put(PgType.TIMESTAMPTZ, "pg_postmaster_start_time", "pg_conf_load_time", "pg_last_xact_replay_timestamp");
    }

    private CatalogFunctions() {}

    private static void put(PgType type, String... names) {
        for (String name : names) {
            TYPES.put(name, type);
        }
    }

    static boolean isKnown(String name) {
        return TYPES.containsKey(name) || PREFIXES.stream().anyMatch(name::startsWith);
    }

    static @Nullable PgType type(String name) {
        PgType type = TYPES.get(name);
        return type == null && (name.startsWith("has_") || name.endsWith("_is_visible")) ? PgType.BOOL : type;
    }
}
