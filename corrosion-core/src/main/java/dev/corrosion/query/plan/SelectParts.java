package dev.corrosion.query.plan;

import dev.corrosion.query.plan.Expressions.ResolvedColumn;
import dev.corrosion.sql.ParameterNumbers;
import dev.corrosion.sql.SqlNames;
import dev.corrosion.sql.syntax.Expr;
import dev.corrosion.sql.syntax.From;
import dev.corrosion.sql.syntax.Select;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Parts of a SELECT whose rows can be followed: a single SELECT from tables with keys, without subqueries and window
 * functions.
 *
 * @param outputs columns of the result, with {@code *} expanded
 */
public record SelectParts(
        ParsedSelect parsed, Select.Core core, String from, List<FromTable> sources, List<Output> outputs) {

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
    static SelectParts of(DatabaseSchema catalog, ParsedSelect parsed) {
        Select.Core core = requireSimple(parsed);
        From from = core.from();
        if (from == null) {
            throw new NotFollowed("it reads no table");
        }
        List<FromTable> sources = FromClause.read(from, catalog, aliases(core));
        SelectParts parts = new SelectParts(parsed, core, parsed.text(from), sources, outputs(parsed, core, sources));
        parts.conjuncts().forEach(condition -> parts.requireNoAlias(condition, "its conditions use "));
        // In a shorter query, SQLite would refuse another name, but take a quoted one for a text.
        from.all(Expr.Name.class).stream()
                .filter(Expr.Name::isQuoted)
                .forEach(name -> parts.requireNoAlias(name, "its conditions use "));
        return parts;
    }

    /** See {@link KeyedPlan#copied}. */
    List<Column> copied() {
        List<Column> columns = outputs.stream()
                .map(Output::column)
                .filter(column -> column != null && !column.generated())
                .toList();
        boolean copies = sources.size() == 1
                && core.where() == null
                && order().isEmpty()
                && columns.size() == outputs.size()
                && sources.get(0).table().key().stream().allMatch(key -> key.collation() == Collation.BINARY);
        return copies ? columns : List.of();
    }

    String items() {
        return String.join(", ", core.results().stream().map(parsed::text).toList());
    }

    /** Returns the condition in parentheses; null if there is none. */
    @Nullable String where() {
        return core.where() == null ? null : "(" + parsed.text(core.where()) + ")";
    }

    /** Returns the conditions that AND joins in the WHERE clause. */
    List<Expr> conjuncts() {
        return core.where() == null ? List.of() : core.where().conjuncts();
    }

    List<Select.SortKey> order() {
        return parsed.tree().order();
    }

    /** Returns the highest parameter number; all have the form {@code ?1}. */
    int parameters() {
        return ParameterNumbers.ofSqlite(parsed.sql().tokens(parsed.tree())).count();
    }

    Set<String> aliases() {
        return aliases(core);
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
            if (!call.order().isEmpty() && !Aggregates.isSortedJsonList(parsed, call)) {
                throw new NotFollowed("it has an aggregate with an order");
            }
        }
        return core;
    }

    /** Returns the names that a SELECT gives its columns, in lower case. */
    public static Set<String> aliases(Select.Core core) {
        Set<String> aliases = new HashSet<>();
        for (Select.Result result : core.results()) {
            if (result instanceof Select.ResultColumn column && column.alias() != null) {
                aliases.add(SqlNames.lower(column.alias()));
            }
        }
        return aliases;
    }

    private static List<Output> outputs(ParsedSelect parsed, Select.Core core, List<FromTable> sources) {
        List<Output> outputs = new ArrayList<>();
        for (Select.Result result : core.results()) {
            if (result instanceof Select.ResultColumn item) {
                Column column = Expressions.resolve(item.value(), sources)
                        .map(ResolvedColumn::column)
                        .orElse(null);
                outputs.add(new Output(parsed.text(item.value()), item.value(), item.alias(), column));
                continue;
            }
            String table = ((Select.AllColumns) result).table();
            for (FromTable source : sources) {
                if (table == null || SqlNames.same(table, source.alias())) {
                    source.table().columns().stream()
                            .filter(column -> !column.hidden())
                            .map(column -> new Output(
                                    SqlNames.quote(source.alias()) + "." + SqlNames.quote(column.name()),
                                    null,
                                    column.name(),
                                    column))
                            .forEach(outputs::add);
                }
            }
        }
        return List.copyOf(outputs);
    }

    boolean isAlias(Expr.Name name) {
        return Expressions.isAlias(name, sources, aliases());
    }

    /** Refuses an expression that would lose its meaning in a query with other columns. {@code use} begins the reason. */
    void requireNoAlias(Expr expression, String use) {
        for (Expr.Name name : expression.all(Expr.Name.class)) {
            if (isAlias(name)) {
                throw new NotFollowed(use + name.column() + ", a name that it gives itself");
            }
        }
    }
}
