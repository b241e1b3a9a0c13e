package dev.corrosion.postgres.catalog;

import java.util.Collections;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Settings that the server reports, which are those of PostgreSQL where they mean something to clients. */
public final class ServerSettings {

    /** Values by names in any case, in the order of the names. */
    public static final SortedMap<String, String> DEFAULTS = load();

    /** Version of PostgreSQL whose catalogue clients find here. */
    static final String VERSION = Objects.requireNonNull(DEFAULTS.get("server_version"));

    /** Result of {@code version()}. */
    static final String VERSION_TEXT = "PostgreSQL " + VERSION + " (Corrosion with SQLite)";

    /** Settings of a session that {@code set_config} can also change until the end of the transaction. */
    public interface Transactional {
        /** Changes a setting; null stands for its default. */
        void set(String name, @Nullable String value, boolean local);
    }

    private ServerSettings() {}

    private static SortedMap<String, String> load() {
        SortedMap<String, String> settings = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        for (String line : Resource.lines("settings.txt")) {
            int equals = line.indexOf('=');
            settings.put(line.substring(0, equals), line.substring(equals + 1));
        }
        return Collections.unmodifiableSortedMap(settings);
    }
}
