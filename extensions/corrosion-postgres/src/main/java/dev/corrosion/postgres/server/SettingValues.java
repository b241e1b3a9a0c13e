package dev.corrosion.postgres.server;

import dev.corrosion.postgres.catalog.ServerSettings;
import dev.corrosion.postgres.type.PgException;
import dev.corrosion.postgres.type.PgType;
import dev.corrosion.postgres.type.TimeZones;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Values that settings may have. One that would change results in PostgreSQL is either honoured or refused. */
final class SettingValues {

    private static final int MAX_LENGTH = 64 << 10;
    private static final Pattern DURATION = Pattern.compile("\\s*(\\d{1,10})\\s*(ms|s|min|h|d|)\\s*");
    private static final Map<String, Long> MILLIS =
            Map.of("s", 1000L, "min", 60_000L, "h", 3_600_000L, "d", 86_400_000L);

    /** Settings of applications, and those for the planner, the resources and the log of PostgreSQL. They are kept for SHOW. */
    private static final Pattern WITHOUT_EFFECT = Pattern.compile(".+\\..+|default_with_oids"
            + "|(enable|jit|geqo|log|debug|track|trace|vacuum|temp|effective|maintenance|commit|wal).*"
            + "|.*(parallel|_cost|_mem|_limit|_fraction|deadlock).*");

    private SettingValues() {}

    /** Returns a value as SHOW spells it. */
    static String checked(String name, String value) {
        if (name.length() + value.length() > MAX_LENGTH) {
            throw new PgException("54000", "a setting may have at most " + MAX_LENGTH + " characters");
        }
        String lower = value.toLowerCase(Locale.ROOT);
        return switch (name) {
            case "timezone" -> TimeZones.spelling(value);
            case "statement_timeout", "lock_timeout" ->
                duration(value).isZero() ? "0" : value.matches("\\d+") ? value + "ms" : value;
            case "transaction_read_only", "default_transaction_read_only" -> flag(value);
            case "transaction_isolation", "default_transaction_isolation" -> {
                if (!lower.matches("read (un)?committed|repeatable read|serializable")) {
                    throw new PgException("22023", "unknown isolation level \"" + value + '"');
                }
                yield lower;
            }
            case "client_encoding" ->
                only(name, "UTF8", lower.replaceAll("[-_']", "").matches("utf8|unicode"));
            case "datestyle" -> only(name, "ISO, MDY", lower.matches("(?:iso|[mdy]{3}|us|european|[\\s,])++"));
            case "intervalstyle" -> only(name, "postgres", lower.equals("postgres"));
            case "bytea_output" -> only(name, "hex", lower.equals("hex"));
            case "session_replication_role" -> only(name, "origin", lower.equals("origin"));
            case "standard_conforming_strings", "array_nulls" ->
                only(name, "on", flag(value).equals("on"));
            case "transform_null_equals", "quote_all_identifiers", "exit_on_error" ->
                only(name, "off", flag(value).equals("off"));
            case "extra_float_digits" -> value.matches("[123]") ? value : only(name, "1, 2 or 3", false);
            // Dumps empty the path, and name the schema of each table.
            case "search_path" ->
                lower.matches("|(.*,)?[\\s\"]*public[\\s\"]*(,.*)?")
                        ? value
                        : only(name, "a path with the schema public", false);
            case "server_version",
                    "server_version_num",
                    "server_encoding",
                    "integer_datetimes",
                    "lc_collate",
                    "lc_ctype",
                    "is_superuser",
                    "in_hot_standby",
                    "role",
                    "session_authorization" -> throw new PgException("55P02", "the setting \"" + name + "\" is fixed");
            default -> {
                if (!ServerSettings.DEFAULTS.containsKey(name)
                        && !WITHOUT_EFFECT.matcher(name).matches()) {
                    throw unknown(name);
                }
                yield value;
            }
        };
    }

    static PgException unknown(String name) {
        return new PgException("42704", "unknown setting \"" + name + '"');
    }

    private static String only(String name, String supported, boolean given) {
        if (!given) {
            throw new PgException(
                    "0A000", "invalid value of the setting \"" + name + "\": only " + supported + " is supported");
        }
        return supported;
    }

    private static String flag(String value) {
        return PgType.BOOL.parse(value).equals(1L) ? "on" : "off";
    }

    static Duration duration(String value) {
        Matcher parts = DURATION.matcher(value);
        if (!parts.matches()) {
            throw new PgException("22023", "invalid timeout \"" + value + "\": write it like 500ms or 5s");
        }
        return Duration.ofMillis(
                Math.min(Long.parseLong(parts.group(1)) * MILLIS.getOrDefault(parts.group(2), 1L), Integer.MAX_VALUE));
    }
}
