package dev.corrosion.postgres.server;

import dev.corrosion.internal.BoundedMap;
import dev.corrosion.postgres.sql.SqlTranslator;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Recent statements of a session by their text, for the present schema. Not thread-safe. */
final class StatementCache implements AutoCloseable {

    private static final int MAX_STATEMENTS = 128;

    /** Longer texts, which are rarely sent twice, are not kept. */
    private static final int MAX_LENGTH = 8 << 10;

    private final Translators translators;
    private @Nullable SqlTranslator translator;

    private final Map<Translated.Source, Translated> statements = BoundedMap.lru(MAX_STATEMENTS, Translated::close);

    StatementCache(Translators translators) {
        this.translators = translators;
    }

    /** Returns the statements of a text. */
    List<String> split(String text) throws SQLException {
        return text.indexOf(';') < 0 ? List.of(text) : translators.current().split(text);
    }

    /** Whether the schema is the one for which a statement was translated. */
    boolean isCurrent(Translated translated) throws SQLException {
        return translated.isOf(translators.current());
    }

    Translated get(Translated.Source source) throws SQLException {
        SqlTranslator current = translators.current();
        if (!current.equals(translator)) {
            close();
            translator = current;
        }
        Translated known = statements.get(source);
        if (known != null) {
            return known;
        }
        Translated added = new Translated(source, current);
        if (source.text().length() + source.declared().size() <= MAX_LENGTH) {
            statements.put(source, added);
        }
        return added;
    }

    @Override
    public void close() {
        statements.values().forEach(Translated::close);
        statements.clear();
    }
}
