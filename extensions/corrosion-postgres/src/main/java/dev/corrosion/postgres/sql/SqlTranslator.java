package dev.corrosion.postgres.sql;

import dev.corrosion.postgres.type.PgException;
import dev.corrosion.postgres.type.PgType;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Translates SQL of PostgreSQL to that of SQLite. Immutable and thread-safe. */
public final class SqlTranslator {

    /** Larger statements are refused; parameters have no such limit. */
    private static final int MAX_LENGTH = 16 << 20;

    private final Tables tables;

    /** @param tables the node's tables, by which values get the types of their columns */
    public SqlTranslator(Tables tables) {
        this.tables = tables;
    }

    /**
     * Splits the text of a simple query at its semicolons.
     *
     * @throws PgException if a text or comment is not terminated
     */
    public List<String> split(String text) {
        requireShort(text);
        List<String> statements = new ArrayList<>();
        int start = 0;
        int count = 0;
        for (Token token : Lexer.tokenize(text)) {
            boolean end = token.kind() == Token.Kind.END;
            if (!end && !token.is(";")) {
                count++;
            } else {
                if (count > 0) {
                    statements.add(text.substring(start, token.start()));
                }
                start = token.end();
                count = 0;
            }
        }
        return statements;
    }

    /**
     * Translates one statement of a session. The SQL needs a connection with {@link SqlFunctions}, as those of a node are.
     *
     * @param zone time zone of the session
     * @param declared types that the client gives the first parameters; null where it gives none
     * @throws PgException with the SQLSTATE of PostgreSQL if the statement is not understood or not supported
     */
    public Plan plan(String statement, ZoneId zone, List<@Nullable PgType> declared) {
        requireShort(statement);
        return new StatementParser(statement, new Analysis(tables, zone, declared)).parse();
    }

    private static void requireShort(String text) {
        if (text.length() > MAX_LENGTH) {
            throw new PgException("54000", "the statement is longer than 16 MB; pass large values as parameters");
        }
    }
}
