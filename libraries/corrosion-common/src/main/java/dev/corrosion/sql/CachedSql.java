package dev.corrosion.sql;

import dev.corrosion.CorrosionException;
import dev.corrosion.internal.BoundedMap;
import dev.corrosion.memory.HeapFullException;
import java.lang.ref.WeakReference;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A SQL text with all that was derived from it alone, such as its tokens and its syntax tree. Recent texts are kept, since applications
 * repeat their statements. Thread-safe.
 */
public final class CachedSql {

    /** Derives an immutable value from a text. It is the key of that value, and so must be a constant. */
    public interface Reader<T, E extends Exception> {
        T read(CachedSql text) throws E;
    }

    private static final int MAX_TEXTS = 512;
    private static final int MAX_LENGTH = 4096;
    private static final Map<String, CachedSql> RECENT = BoundedMap.lru(MAX_TEXTS);

    private static final Reader<List<SqlToken>, RuntimeException> TOKENS =
            text -> List.copyOf(SqlTokenizer.tokenize(text.sql));

    /** A longer text is kept only until the next collection of garbage, for the further steps of its execution. */
    private static volatile WeakReference<CachedSql> lastLong = new WeakReference<>(null);

    private final String sql;

    /** A list of a few values. One that is lost in a race is derived again. */
    private volatile @Nullable Derived derived;

    private record Derived(
            Reader<?, ?> reader, Object value, @Nullable Derived next) {}

    private CachedSql(String sql) {
        this.sql = sql;
    }

    public static CachedSql of(String sql) {
        if (sql.length() <= MAX_LENGTH) {
            synchronized (RECENT) {
                return RECENT.computeIfAbsent(sql, CachedSql::new);
            }
        }
        CachedSql text = lastLong.get();
        if (text == null || !text.sql.equals(sql)) {
            text = new CachedSql(sql);
            lastLong = new WeakReference<>(text);
        }
        return text;
    }

    /** Like {@link SqlTokenizer#forEachStored}, but uses the tokens of a recent text. */
    public static void forEachToken(String sql, Consumer<SqlToken> action) {
        CachedSql text;
        synchronized (RECENT) {
            text = sql.length() <= MAX_LENGTH ? RECENT.get(sql) : null;
        }
        if (text == null) {
            SqlTokenizer.forEachStored(sql, action);
        } else {
            text.storedTokens().forEach(action);
        }
    }

    public String sql() {
        return sql;
    }

    /** Returns the result of {@link SqlTokenizer#tokenize}. */
    public List<SqlToken> tokens() {
        return get(TOKENS);
    }

    /** Returns the result of {@link SqlTokenizer#tokenizeStored}. */
    public List<SqlToken> storedTokens() {
        try {
            return tokens();
        } catch (HeapFullException e) {
            throw e;
        } catch (CorrosionException e) {
            return List.copyOf(SqlTokenizer.tokenizeStored(sql));
        }
    }

    /** Returns what a reader derives from this text. A failure is not kept. */
    @SuppressWarnings("unchecked") // each value comes from its key
    public <T, E extends Exception> T get(Reader<T, E> reader) throws E {
        for (Derived known = derived; known != null; known = known.next) {
            if (known.reader.equals(reader)) {
                return (T) known.value;
            }
        }
        T value = reader.read(this);
        derived = new Derived(reader, value, derived);
        return value;
    }
}
