package dev.corrosion.query.plan;

import dev.corrosion.sql.SqlNames;
import dev.corrosion.sql.SqlToken;
import dev.corrosion.sql.syntax.Expr;
import dev.corrosion.sql.syntax.Node;
import dev.corrosion.sql.syntax.Select;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Parts of a SELECT whose rows can be followed: a single SELECT from tables with keys, without subqueries and window
 * functions.
 *
 * @param outputs columns of the result, with {@code *} expanded
 */
record SelectParts(ParsedSelect parsed, Select.Core core, FromClause from, List<Output> outputs) {

    /**
     * Column of the result.
     *
     * @param expression its text
     * @param tree null if it is part of a {@code *}
     * @param alias name that ORDER BY may use, if there is one
     * @param column column of a table, if the expression is nothing else
     */
    record Output(
            String expression,
            @Nullable Expr tree,
            @Nullable String alias,
            @Nullable Column column) {}

    /** @throws NotFollowed if the query is something else */
    static SelectParts of(Connection connection, DatabaseSchema catalog, String sql) throws SQLException {
        ParsedSelect parsed = ParsedSelect.parse(sql);
        Select.Core core = requireSimple(parsed);
        FromClause from = FromClause.of(connection, catalog, parsed, core);
        SelectParts parts = new SelectParts(parsed, core, from, outputs(parsed, core, from));
        parts.conjuncts().forEach(condition -> from.requireNoAlias(condition, "its conditions use "));
        // In a shorter query, SQLite would refuse another name, but take a quoted one for a text.
        Objects.requireNonNull(core.from()).all(Expr.Name.class).stream()
                .filter(Expr.Name::isQuoted)
                .forEach(name -> from.requireNoAlias(name, "its conditions use "));
        return parts;
    }

    String text(Node part) {
        return parsed.text(part);
    }

    List<String> texts(List<? extends Node> parts) {
        return parts.stream().map(parsed::text).toList();
    }

    /** Returns a query of the tables without conditions, which selects these lists of columns. */
    String select(List<List<String>> columns) {
        return "SELECT " + columns.stream().flatMap(List::stream).collect(Collectors.joining(", ")) + " FROM "
                + from.text();
    }

    /** Returns the conditions that AND joins in the WHERE clause. */
    List<Expr> conjuncts() {
        return core.where() == null ? List.of() : core.where().conjuncts();
    }

    List<Select.SortKey> order() {
        return parsed.tree().order();
    }

    /**
     * Returns a term of ORDER BY or GROUP BY without its COLLATE clauses, as SQLite sees it when it checks for the number or name of
     * a result column.
     *
     * @throws NotFollowed if the term is a number or name in an unsupported form
     */
    static Expr bareTerm(Expr term) {
        Expr at = term.bare();
        while (at instanceof Expr.Collate collate) {
            at = collate.value().bare();
        }
        Expr unsigned = at;
        while (unsigned instanceof Expr.Unary sign) {
            unsigned = sign.operand().bare();
        }
        if (at instanceof Expr.Unary && unsigned instanceof Expr.Literal) {
            throw new NotFollowed("it orders or groups by a number with a sign");
        }
        if (Expressions.isLikelihood(at)) {
            throw new NotFollowed("it orders or groups by a likelihood");
        }
        return at;
    }

    /** Returns the column of the result whose number or name a term is, if any. */
    @Nullable Output output(Expr term) {
        int position = Expressions.position(term);
        if (position > 0 && position <= outputs.size()) {
            return outputs.get(position - 1);
        }
        return term instanceof Expr.Name name && name.table() == null
                ? outputs.stream()
                        .filter(one -> SqlNames.same(name.column(), one.alias()))
                        .findFirst()
                        .orElse(null)
                : null;
    }

    private static Select.Core requireSimple(ParsedSelect parsed) {
        Select statement = parsed.tree();
        if (!statement.with().isEmpty()) {
            throw new NotFollowed("it has a WITH clause");
        }
        if (!(statement.terms().get(0) instanceof Select.Core core)) {
            throw new NotFollowed("it is a list of VALUES");
        }
        if (!statement.compounds().isEmpty()) {
            throw new NotFollowed("it is made of several SELECTs by "
                    + statement.compounds().get(0).name().replace('_', ' '));
        }
        if (core.distinct()) {
            throw new NotFollowed("it is DISTINCT");
        }
        if (statement.limit() != null) {
            throw new NotFollowed("it has a LIMIT");
        }
        if (statement.has(Select.Window.class)) {
            throw new NotFollowed("it has a window function");
        }
        if (Expressions.hasSubquery(statement)) {
            throw new NotFollowed("it has a subquery");
        }
        for (Expr.Call call : statement.all(Expr.Call.class)) {
            if (!call.order().isEmpty() && !isSortedJsonList(parsed, call)) {
                throw new NotFollowed("it has an aggregate with an order");
            }
        }
        return core;
    }

    /**
     * Returns whether a call has the form {@code json_group_array(json_array(...) ORDER BY json_array(...))} with the same
     * expression twice. Elements that sort as equal are then the same text, so the order of reading has no effect.
     */
    private static boolean isSortedJsonList(ParsedSelect parsed, Expr.Call call) {
        return Expressions.functionName(call).equals("json_group_array")
                && call.order().size() == 1
                && call.arguments().size() == 1
                && call.arguments().get(0).bare() instanceof Expr.Call array
                && Expressions.functionName(array).equals("json_array")
                && !array.has(Expr.Collate.class)
                && tokens(parsed, call.arguments().get(0))
                        .equals(tokens(parsed, call.order().get(0)));
    }

    private static List<String> tokens(ParsedSelect parsed, Node part) {
        return parsed.sql().tokens(part).stream().map(SqlToken::text).toList();
    }

    private static List<Output> outputs(ParsedSelect parsed, Select.Core core, FromClause from) {
        List<Output> outputs = new ArrayList<>();
        for (Select.Result result : core.results()) {
            if (result instanceof Select.ResultColumn item) {
                Column column = from.resolve(item.value())
                        .map(FromClause.Reference::column)
                        .orElse(null);
                outputs.add(new Output(parsed.text(item.value()), item.value(), item.alias(), column));
            } else if (result instanceof Select.AllColumns star) {
                from.all(star.table())
                        .forEach(one -> outputs.add(
                                new Output(one.sql(), null, one.column().name(), one.column())));
            }
        }
        return List.copyOf(outputs);
    }
}
