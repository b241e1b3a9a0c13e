package dev.corrosion.store.sqlite;

import java.sql.Connection;
import java.sql.SQLException;
import org.sqlite.Function;

/**
 * Replaces SQLite's {@code upper} and {@code lower}, which know only A to Z. Each letter becomes one letter, in any locale, as in
 * PostgreSQL. Every connection has them, since indexes may depend on them; see {@link Indexes#builder}.
 */
final class Letters extends Function {

    /** Permits a function in the schema of a file that is not trusted. */
    private static final int INNOCUOUS = 0x200000;

    private final boolean upper;

    private Letters(boolean upper) {
        this.upper = upper;
    }

    static void install(Connection connection) throws SQLException {
        Function.create(connection, "upper", new Letters(true), 1, FLAG_DETERMINISTIC | INNOCUOUS);
        Function.create(connection, "lower", new Letters(false), 1, FLAG_DETERMINISTIC | INNOCUOUS);
    }

    @Override
    protected void xFunc() throws SQLException {
        String text = value_text(0);
        if (text == null) {
            return;
        }
        StringBuilder changed = new StringBuilder(text.length());
        for (int i = 0; i < text.length(); ) {
            int letter = text.codePointAt(i);
            changed.appendCodePoint(upper ? Character.toUpperCase(letter) : Character.toLowerCase(letter));
            i += Character.charCount(letter);
        }
        result(changed.toString());
    }
}
