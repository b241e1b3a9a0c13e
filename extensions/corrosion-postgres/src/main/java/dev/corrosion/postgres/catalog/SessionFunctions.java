package dev.corrosion.postgres.catalog;

import static dev.corrosion.postgres.catalog.CatalogFunction.strict;

import dev.corrosion.postgres.catalog.CatalogFunction.Arguments;
import dev.corrosion.postgres.type.PgException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Functions about the session and the server. */
final class SessionFunctions {

    /** Functions about things that do not exist here or are not shown. */
    private static final List<String> NULL = List.of(
            "inet_server_addr",
            "inet_server_port",
            "inet_client_addr",
            "inet_client_port",
            "pg_last_wal_replay_lsn",
            "pg_last_xact_replay_timestamp");

    private final Supplier<SessionContext> session;

    /** @param session returns the session that calls a function */
    SessionFunctions(Supplier<SessionContext> session) {
        this.session = session;
    }

    private String user() {
        return session.get().info().user();
    }

    void addTo(Map<String, CatalogFunction> functions) {
        NULL.forEach(name -> functions.put(name, arguments -> null));
        for (String name : List.of("current_user", "session_user", "current_role", "user", "system_user")) {
            functions.put(name, arguments -> user());
        }
        for (String name : List.of("current_database", "current_catalog")) {
            functions.put(name, arguments -> session.get().info().database());
        }
        functions.put("current_schema", arguments -> "public");
        functions.put(
                "current_schemas",
                strict(arguments -> arguments.isTrue(0) ? "[\"pg_catalog\",\"public\"]" : "[\"public\"]"));
        functions.put("version", arguments -> ServerSettings.VERSION_TEXT);
        functions.put("pg_backend_pid", arguments -> session.get().info().processId());
        functions.put("pg_is_in_recovery", arguments -> false);
        functions.put("pg_my_temp_schema", arguments -> 0);
        functions.put("pg_is_other_temp_schema", strict(arguments -> false));
        functions.put("pg_blocking_pids", strict(arguments -> "[]"));
        for (String name : List.of("txid_current", "pg_current_xact_id", "txid_current_if_assigned")) {
            functions.put(name, arguments -> 1);
        }
        functions.put(
                "pg_get_userbyid",
                strict(arguments ->
                        arguments.number(0) == Oids.OWNER ? user() : "unknown (OID=" + arguments.number(0) + ")"));
        functions.put("pg_regrole", strict(arguments -> role(arguments)));
        functions.put("to_regrole", strict(arguments -> arguments.text(0).equals(user()) ? Oids.OWNER : null));
        functions.put("pg_encoding_to_char", strict(arguments -> arguments.number(0) == 6 ? "UTF8" : ""));
        functions.put(
                "pg_char_to_encoding",
                strict(arguments -> arguments.text(0).replace("-", "").equalsIgnoreCase("UTF8") ? 6 : -1));
        functions.put("current_setting", strict(this::currentSetting));
        functions.put("set_config", this::setConfig);
    }

    private Object role(Arguments arguments) {
        return arguments.get(0) instanceof Number
                ? (arguments.number(0) == Oids.OWNER ? user() : arguments.text(0))
                : Oids.OWNER;
    }

    private @Nullable String currentSetting(Arguments arguments) {
        String name = arguments.text(0).toLowerCase(Locale.ROOT);
        String value = session.get().settings().getOrDefault(name, ServerSettings.DEFAULTS.get(name));
        if (value == null && !arguments.isTrue(1)) {
            throw new PgException("42704", "unknown setting \"" + name + "\"");
        }
        return value;
    }

    private @Nullable String setConfig(Arguments arguments) {
        if (arguments.get(0) == null) {
            return null;
        }
        String name = arguments.text(0).toLowerCase(Locale.ROOT);
        String value = arguments.get(1) == null ? null : arguments.text(1);
        Map<String, String> settings = session.get().settings();
        if (settings instanceof ServerSettings.Transactional transactional) {
            transactional.set(name, value, arguments.isTrue(2));
        } else if (value != null) {
            settings.put(name, value);
        }
        return settings.get(name);
    }
}
