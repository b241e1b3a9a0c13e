package dev.corrosion.postgres.server;

import dev.corrosion.postgres.catalog.ServerSettings;
import dev.corrosion.postgres.protocol.FatalException;
import dev.corrosion.postgres.type.PgException;
import dev.corrosion.postgres.type.TimeZones;
import java.time.Duration;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.AbstractMap;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Settings of a session, as of SET and SHOW. Their changes are part of the transaction. Not thread-safe. */
final class Settings extends AbstractMap<String, String> implements ServerSettings.Transactional {

    static final String ISOLATION = "transaction_isolation";
    static final String READ_ONLY = "transaction_read_only";

    /** Settings that the server reports when a session begins and after a change. Drivers know them by this spelling. */
    static final List<String> REPORTED = List.of(
            "server_version",
            "server_encoding",
            "client_encoding",
            "application_name",
            "default_transaction_read_only",
            "in_hot_standby",
            "is_superuser",
            "session_authorization",
            "DateStyle",
            "IntervalStyle",
            "TimeZone",
            "integer_datetimes",
            "standard_conforming_strings");

    /** Setting in the startup parameter "options", such as {@code -c statement_timeout=5s}. */
    private static final Pattern OPTION = Pattern.compile("(?:-c\\s*|--)([\\w.-]+)=((?:\\\\.|[^\\s\\\\])*)");

    private static final Set<String> NO_SETTINGS = Set.of("user", "database", "replication", "options");

    private static final int MAX_CHANGED = 200;

    /** Changed settings: those that are valid now, and those that remain after COMMIT. The maps are not modified. */
    record State(Map<String, String> current, Map<String, String> lasting) {}

    /** Values to which RESET returns. */
    private final Map<String, String> initial = new HashMap<>();

    private final Duration maxStatementTimeout;
    private State committed = new State(Map.of(), Map.of());
    private State state = committed;

    /** Whether the transaction has read or written. */
    private boolean fixed;

    private ZoneId zone = ZoneOffset.UTC;
    private Duration statementTimeout = Duration.ZERO;
    private Duration lockTimeout = Duration.ZERO;

    /** Creates the settings of a new session, with what the client requested when it connected. */
    Settings(Client client, Duration maxStatementTimeout) {
        this.maxStatementTimeout = maxStatementTimeout;
        ServerSettings.DEFAULTS.forEach((name, value) -> initial.put(key(name), value));
        initial.put("server_version", initial.get("server_version") + " (Corrosion)");
        initial.put("session_authorization", client.info().user());
        initial.put("statement_timeout", maxStatementTimeout.toMillis() + "ms");
        Matcher options = OPTION.matcher(client.parameters().getOrDefault("options", ""));
        while (options.find()) {
            setInitial(options.group(1).replace('-', '_'), options.group(2).replaceAll("\\\\(.)", "$1"));
        }
        client.parameters().forEach(this::setInitial);
        restore(state);
    }

    private void setInitial(String name, String value) {
        try {
            if (!NO_SETTINGS.contains(name)) {
                initial.put(key(name), SettingValues.checked(key(name), value));
            }
        } catch (PgException e) {
            throw new FatalException(e.sqlState(), String.valueOf(e.getMessage()));
        }
    }

    @Override
    public void set(String name, @Nullable String value, boolean local) {
        String key = key(name);
        if (key.contains(".") && initial.size() < ServerSettings.DEFAULTS.size() + MAX_CHANGED) {
            initial.putIfAbsent(key, ""); // a setting of the application remains known
        }
        String checked = value == null ? initial.getOrDefault(key, "") : SettingValues.checked(key, value);
        boolean mode = key.equals(ISOLATION) || key.equals(READ_ONLY);
        if (mode && fixed && !checked.equals(get(key)) && !checked.equals("on")) {
            throw new PgException("25001", "the properties of a transaction must be set before its first statement");
        }
        restore(new State(
                with(state.current, key, checked), local || mode ? state.lasting : with(state.lasting, key, checked)));
    }

    private static Map<String, String> with(Map<String, String> values, String key, String value) {
        Map<String, String> changed = new HashMap<>(values);
        changed.put(key, value);
        if (changed.size() > MAX_CHANGED) {
            throw new PgException("54000", "the session has changed too many settings: send RESET ALL");
        }
        return changed;
    }

    void reset(String name) {
        if (name.equalsIgnoreCase("all")) {
            restore(new State(Map.of(ISOLATION, show(ISOLATION), READ_ONLY, show(READ_ONLY)), Map.of()));
        } else {
            set(name, null, false);
        }
    }

    State state() {
        return state;
    }

    void restore(State wanted) {
        state = wanted;
        zone = TimeZones.named(show("timezone"));
        lockTimeout = SettingValues.duration(show("lock_timeout"));
        Duration timeout = SettingValues.duration(show("statement_timeout"));
        statementTimeout =
                timeout.isZero() || timeout.compareTo(maxStatementTimeout) > 0 ? maxStatementTimeout : timeout;
    }

    /** Called when the transaction reads or writes, after which its isolation cannot change. */
    void fixTransaction() {
        fixed = true;
    }

    /** Makes the changes without LOCAL outlast {@link #rollBack}. */
    void commit() {
        committed = new State(state.lasting, state.lasting);
    }

    void rollBack() {
        fixed = false;
        if (!state.equals(committed)) {
            restore(committed);
        }
    }

    @Override
    public @Nullable String get(Object name) {
        String key = key(name.toString());
        String value = state.current.get(key);
        if (value != null) {
            return value;
        }
        return switch (key) {
            case ISOLATION -> atBegin("default_" + ISOLATION);
            case READ_ONLY -> atBegin("default_" + READ_ONLY);
            default -> initial.get(key);
        };
    }

    private @Nullable String atBegin(String key) {
        return committed.current.getOrDefault(key, initial.get(key));
    }

    String show(String name) {
        String value = get(name);
        if (value == null) {
            throw SettingValues.unknown(name);
        }
        return value;
    }

    @Override
    public Set<Entry<String, String>> entrySet() {
        Map<String, String> all = new TreeMap<>(initial);
        all.putAll(state.current);
        all.replaceAll((name, value) -> show(name));
        return all.entrySet();
    }

    boolean isReadOnly() {
        return show(READ_ONLY).equals("on");
    }

    /** Whether all queries of the transaction see the same state. */
    boolean isIsolated() {
        return !show(ISOLATION).startsWith("read ");
    }

    ZoneId zone() {
        return zone;
    }

    Duration statementTimeout() {
        return statementTimeout;
    }

    /** Returns the time for which a statement may wait for the writer; zero if only its own timeout counts. */
    Duration lockTimeout() {
        return lockTimeout;
    }

    private static String key(String name) {
        return name.toLowerCase(Locale.ROOT);
    }
}
