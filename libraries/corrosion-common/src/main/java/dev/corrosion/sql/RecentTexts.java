package dev.corrosion.sql;

import dev.corrosion.internal.BoundedMap;
import java.util.Map;
import java.util.function.Function;

/** Keeps what was derived from recent SQL texts, since applications repeat their statements. Thread-safe. */
final class RecentTexts<T> {

    private static final int MAX_TEXTS = 256;

    /** Length of the longest text that is kept. */
    private static final int MAX_LENGTH = 4096;

    private final Map<String, T> recent = BoundedMap.lru(MAX_TEXTS);
    private final Function<String, T> parser;

    RecentTexts(Function<String, T> parser) {
        this.parser = parser;
    }

    T get(String sql) {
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
