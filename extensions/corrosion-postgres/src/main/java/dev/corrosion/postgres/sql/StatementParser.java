package dev.corrosion.postgres.sql;

import dev.corrosion.postgres.sql.PgStatement.Kind;
import dev.corrosion.postgres.type.PgException;
import dev.corrosion.postgres.type.PgType;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Reads one statement of any kind. */
final class StatementParser {

    private final Analysis analysis;
    private final TokenReader tokens;

    StatementParser(String text, Analysis analysis) {
        List<Token> all = Lexer.tokenize(text);
        if (all.size() > 1 && all.get(all.size() - 2).is(";")) {
            all.remove(all.size() - 2);
        }
        this.tokens = new TokenReader(text, all);
        this.analysis = analysis;
    }

    Plan parse() {
        Token first = tokens.peek();
        PgStatement session = tokens.isAtEnd()
                ? new PgStatement(Kind.EMPTY, "", null, List.of(), List.of(), "")
                : new SessionParser(tokens, analysis).parse();
        if (session != null) {
            tokens.expectEnd();
            return analysis.plan(session, List.of());
        }
        return switch (first.text()) {
            case "(", "select", "values", "table", "with", "insert", "update", "delete" -> query();
            case "copy" -> new CopyParser(tokens, analysis).parse();
            case "explain" -> explain();
            case "create",
                    "alter",
                    "drop",
                    "comment",
                    "truncate",
                    "grant",
                    "revoke",
                    "reindex",
                    "refresh",
                    "import",
                    "security" ->
                throw new PgException(
                        "0A000",
                        first.text().toUpperCase(Locale.ROOT) + " is not supported: "
                                + (first.is("truncate")
                                        ? "use DELETE FROM"
                                        : "tables are declared in the application's schema files"));
            case "prepare", "execute" -> throw unsupported("use the prepared statements of the driver");
            case "declare", "fetch", "move", "close" ->
                throw unsupported("read the result of the query, which is streamed");
            case "merge" -> throw unsupported("use INSERT ... ON CONFLICT");
            case "lock" -> throw unsupported("transactions that write run one after the other");
            case "notify" -> throw unsupported("LISTEN reports changes of tables");
            case "vacuum", "analyze", "checkpoint", "cluster" -> throw unsupported("the node does this by itself");
            case "call", "do", "load", "reassign" -> throw unsupported("there are no procedures");
            default -> throw tokens.unexpected();
        };
    }

    private PgException unsupported(String hint) {
        return new PgException("0A000", tokens.peek().text().toUpperCase(Locale.ROOT) + " is not supported: " + hint);
    }

    private Plan query() {
        Syntax.Statement statement = new QueryParser(tokens).parse();
        tokens.expectEnd();
        return analysis.plan(statement);
    }

    /** SQLite has a plan of its own form. */
    private Plan explain() {
        tokens.expect("explain");
        if ((tokens.at("(") && !new QueryParser(tokens).isNext()) || tokens.atAny("analyze", "verbose")) {
            throw new PgException("0A000", "EXPLAIN has no options here; write EXPLAIN SELECT ...");
        }
        PgStatement explained = query().statement();
        if (explained.kind() != Kind.QUERY && explained.kind() != Kind.WRITE) {
            throw new PgException(
                    "0A000", "only queries, INSERT, UPDATE and DELETE of the node's tables can be explained");
        }
        List<@Nullable PgType> columns = Arrays.asList(PgType.INT8, PgType.INT8, PgType.INT8, PgType.TEXT);
        analysis.locks = false;
        return analysis.plan(
                new PgStatement(
                        Kind.QUERY,
                        "EXPLAIN QUERY PLAN " + explained.sql(),
                        null,
                        explained.parameters(),
                        columns,
                        "EXPLAIN"),
                List.of("id", "parent", "notused", "detail"));
    }
}
