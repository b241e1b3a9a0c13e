package dev.corrosion.postgres.sql;

import dev.corrosion.postgres.sql.routines.Errors;
import java.util.List;

/** Reads INSERT, UPDATE and DELETE. */
final class WriteParser {
    private final TokenReader tokens;
    private final QueryParser queries;

    WriteParser(TokenReader tokens, QueryParser queries) {
        this.tokens = tokens;
        this.queries = queries;
    }

    Syntax.Statement parse() {
        if (tokens.accept("insert", "into")) {
            return insert();
        }
        boolean update = tokens.oneOf("update", "delete from").equals("update");
        Syntax.Table table = queries.table(true);
        List<Syntax.Assignment> assignments = update ? assignments() : List.of();
        Syntax.From from = tokens.accept(update ? "from" : "using") ? queries.from() : null;
        Errors.refuse(tokens.at("where", "current", "of"), "WHERE CURRENT OF", "use the primary key");
        return new Syntax.Change(table, assignments, from, queries.expressions.after("where"), returning());
    }

    private Syntax.Statement insert() {
        Syntax.Table table = queries.table(false);
        List<String> columns = tokens.at("(", "select") || queries.isNext() ? List.of() : tokens.names();
        if (tokens.accept("overriding")) {
            tokens.oneOf("system value", "user value");
        }
        Syntax.Statement rows = tokens.accept("default", "values") ? null : queries.parse();
        return new Syntax.Insert(
                table, columns, rows, tokens.accept("on", "conflict") ? conflict() : null, returning());
    }

    private Syntax.Conflict conflict() {
        String constraint = tokens.accept("on", "constraint") ? tokens.name() : null;
        List<String> columns = tokens.names();
        queries.expressions.after("where"); // chooses a partial index, but the primary key fits every condition
        if (tokens.accept("do", "nothing")) {
            return new Syntax.Conflict(columns, constraint, List.of(), null);
        }
        tokens.expect("do", "update");
        Errors.require(
                constraint != null || !columns.isEmpty(),
                "42601",
                "ON CONFLICT DO UPDATE needs the columns of the key");
        return new Syntax.Conflict(columns, constraint, assignments(), queries.expressions.after("where"));
    }

    private List<Syntax.Assignment> assignments() {
        tokens.expect("set");
        return tokens.list(() -> {
            List<String> columns = tokens.at("(") ? tokens.names() : List.of(tokens.name());
            Errors.refuse(tokens.at("["), "setting a part of a value", "set the whole column");
            tokens.expect("=");
            return new Syntax.Assignment(columns, queries.expressions.parse());
        });
    }

    private List<Syntax.Item> returning() {
        return tokens.accept("returning") ? queries.items() : List.of();
    }
}
