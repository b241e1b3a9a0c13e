package dev.corrosion.sql;

import dev.corrosion.internal.BoundedMap;
import java.util.Map;

/** Keeps what was derived from recent SQL texts, since applications repeat their statements. Thread-safe. */
public final class RecentTexts<T, E extends Exception> {

    /** Derives an immutable value from a text. */
    public interface Parser<T, E extends Exception> {
        T apply(String sql) throws E;
    }

    private static final int MAX_TEXTS = 256;

    /** Length of the longest text that is kept. */
    private static final int MAX_LENGTH = 4096;

    private final Map<String, T> recent = BoundedMap.lru(MAX_TEXTS);
    private final Parser<T, E> parser;

    public RecentTexts(Parser<T, E> parser) {
        this.parser = parser;
    }

    public T get(String sql) throws E {
        if (sql.length() > MAX_LENGTH) {
            return parser.apply(sql);
        }
        synchronized (recent) {
            T known = recent.get(sql);
            if (known != null) {
                return known;
            }
        }
        T parsed = parser.apply(sql);
        synchronized (recent) {
            recent.put(sql, parsed);
        }
        return parsed;
    }
}
