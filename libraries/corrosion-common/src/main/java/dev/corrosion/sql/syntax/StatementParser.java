package dev.corrosion.sql.syntax;

import dev.corrosion.sql.syntax.Select.CommonTable;
import dev.corrosion.sql.syntax.Select.Result;
import dev.corrosion.sql.syntax.Select.SortKey;
import dev.corrosion.sql.syntax.Write.Assignment;
import dev.corrosion.sql.syntax.Write.Upsert;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Parses a whole text: a write, a view, or a query. */
final class StatementParser {

    private static final Set<String> RESOLUTIONS = Cursor.words("ROLLBACK ABORT FAIL IGNORE REPLACE");
    private static final Set<String> EQUALS = Cursor.words("= ==");

    private final Cursor in;
    private final QueryParser queries;
    private final ExpressionParser expressions;

    StatementParser(Cursor in) {
        this.in = in;
        this.queries = new QueryParser(in);
        this.expressions = queries.expressions;
    }

    /** Reads what may precede a statement, and returns whether that has EXPLAIN. */
    boolean explain() throws UnknownSyntaxException {
        skipSemicolons();
        boolean found = in.take("EXPLAIN");
        if (found) {
            in.take("QUERY", "PLAN");
        }
        return found;
    }

    Node statement() throws UnknownSyntaxException {
        int start = in.start();
        List<CommonTable> with = queries.with();
        Node tree =
                switch (in.word()) {
                    case "INSERT", "REPLACE" -> insert(start, with);
                    case "UPDATE" -> update(start, with);
                    case "DELETE" -> delete(start, with);
                    case "CREATE" -> view(start);
                    default -> queries.select(start, with);
                };
        skipSemicolons();
        if (!in.isAtEnd()) {
            throw in.unexpected();
        }
        return tree;
    }

    private void skipSemicolons() throws UnknownSyntaxException {
        while (in.is(";")) {
            in.next();
        }
    }

    private Write insert(int start, List<CommonTable> with) throws UnknownSyntaxException {
        String onConflict = in.next().is("REPLACE") ? "REPLACE" : resolution();
        in.expect("INTO");
        From.Source target = target();
        List<String> columns = in.names();
        Select rows = in.take("DEFAULT", "VALUES") ? null : queries.select();
        List<Upsert> upserts = new ArrayList<>();
        while (in.is("ON")) {
            upserts.add(upsert());
        }
        List<Result> returning = returning();
        return new Write.Insert(
                in.since(start), with, onConflict, target, columns, rows, List.copyOf(upserts), returning);
    }

    private Upsert upsert() throws UnknownSyntaxException {
        int start = in.next().start();
        in.expect("CONFLICT");
        List<SortKey> key = List.of();
        if (in.take("(")) {
            key = queries.sortKeys();
            in.expect(")");
        }
        Expr ofIndex = expressions.after("WHERE");
        in.expect("DO");
        if (in.take("NOTHING")) {
            return new Upsert(in.since(start), key, ofIndex, List.of(), null);
        }
        in.expect("UPDATE");
        List<Assignment> set = set();
        Expr where = expressions.after("WHERE");
        return new Upsert(in.since(start), key, ofIndex, set, where);
    }

    private Write update(int start, List<CommonTable> with) throws UnknownSyntaxException {
        in.expect("UPDATE");
        String onConflict = resolution();
        From.Source target = target();
        List<Assignment> set = set();
        From from = in.take("FROM") ? queries.from() : null;
        Expr where = expressions.after("WHERE");
        List<Result> returning = returning();
        List<SortKey> order = queries.order();
        Select.Limit limit = queries.limit();
        return new Write.Update(in.since(start), with, onConflict, target, set, from, where, returning, order, limit);
    }

    private Write delete(int start, List<CommonTable> with) throws UnknownSyntaxException {
        in.expect("DELETE");
        in.expect("FROM");
        From.Source target = target();
        Expr where = expressions.after("WHERE");
        List<Result> returning = returning();
        List<SortKey> order = queries.order();
        Select.Limit limit = queries.limit();
        return new Write.Delete(in.since(start), with, target, where, returning, order, limit);
    }

    private @Nullable String resolution() throws UnknownSyntaxException {
        return in.take("OR") ? in.expect(RESOLUTIONS) : null;
    }

    private From.Source target() throws UnknownSyntaxException {
        From.Table table = queries.tableName();
        return queries.source(table.span().start(), table, in.take("AS") ? in.name() : null);
    }

    private List<Assignment> set() throws UnknownSyntaxException {
        in.expect("SET");
        List<Assignment> set = new ArrayList<>();
        do {
            int start = in.start();
            List<String> columns = in.is("(") ? in.names() : List.of(in.name());
            in.expect(EQUALS);
            Expr value = expressions.expression();
            set.add(new Assignment(in.since(start), columns, value));
        } while (in.take(","));
        return List.copyOf(set);
    }

    private List<Result> returning() throws UnknownSyntaxException {
        return in.take("RETURNING") ? queries.results() : List.of();
    }

    /** Reads a view as {@code sqlite_schema} has it, which is without TEMP and IF NOT EXISTS. */
    private View view(int start) throws UnknownSyntaxException {
        in.expect("CREATE");
        in.expect("VIEW");
        queries.tableName();
        List<String> columns = in.names();
        in.expect("AS");
        Select select = queries.select();
        return new View(in.since(start), columns, select);
    }
}
