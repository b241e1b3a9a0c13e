package dev.corrosion.postgres.sql;

import static dev.corrosion.postgres.type.PgType.BOOL;
import static dev.corrosion.postgres.type.PgType.INT8;

import dev.corrosion.postgres.sql.Expr.Op;
import dev.corrosion.postgres.sql.Query.Field;
import dev.corrosion.postgres.sql.routines.Errors;
import dev.corrosion.postgres.sql.routines.Lists;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Analyses one SELECT. */
final class SelectAnalyzer {
    private final Analysis analysis;
    private final NameScope scope;
    private final ExpressionAnalyzer expressions;
    private final List<Field> fields = new ArrayList<>();

    SelectAnalyzer(Analysis analysis, NameScope outer) {
        this.analysis = analysis;
        this.scope = new NameScope(outer);
        this.expressions = new ExpressionAnalyzer(analysis, scope);
    }

    Query analyse(Syntax.Select select, Syntax.Sorted sorted) {
        Syntax.From tables = select.from();
        Query.From from = tables == null ? null : new FromAnalyzer(analysis, scope).analyse(tables);
        select.windows().forEach((name, window) -> scope.windows.put(name, Aggregates.completed(window, scope)));
        SetFunctions sets = new SetFunctions(analysis, analysis.source("the rows"));
        scope.sets = sets;
        fields.addAll(expressions.fields(select.items()));
        scope.sets = null;
        Expr where = expressions.clause(select.where(), BOOL, "WHERE");
        List<Expr.Order> order = Lists.map(
                sorted.order(), term -> new Expr.Order(key(term.value()), term.descending(), term.nullsFirst()));
        List<Expr> on = Lists.map(select.distinctOn(), this::key);
        if (select.distinct()) {
            fields.replaceAll(field ->
                    new Field(field.name(), analysis.casts.typed(field.value()).comparable()));
            Errors.require(
                    Lists.map(fields, Field::value).containsAll(Lists.map(order, Expr.Order::value)),
                    "42P10",
                    "with DISTINCT, the values of ORDER BY must be among the results");
        }
        List<Expr> results =
                Lists.concat(Lists.map(fields, Field::value), Lists.concat(Lists.map(order, Expr.Order::value), on));
        Query.Groups groups = groups(select, results);
        boolean windows = results.stream().anyMatch(value -> value.contains(Grouping::isWindow));
        Query.From rows = sets.rows();
        if (rows != null) {
            Errors.refuse(
                    windows
                            || (groups != null && groups.keys().stream().noneMatch(sets::isUsedBy))
                            || (!on.isEmpty() && on.stream().noneMatch(sets::isUsedBy)),
                    "a function that returns rows beside aggregates or DISTINCT ON",
                    "use it in FROM");
            from = from == null ? rows : new Query.Join(Syntax.Side.INNER, from, rows, null);
        }
        Errors.refuse(
                sorted.locks() && (groups != null || windows || select.distinct() || !on.isEmpty()),
                "FOR UPDATE with aggregates or DISTINCT",
                "lock the rows in a subquery");
        analysis.locks |= sorted.locks();
        analysis.nowait |= sorted.nowait();
        Query.Range range = new Query.Range(
                order,
                count(sorted.limit(), "LIMIT", Long.MAX_VALUE, "2201W"),
                count(sorted.offset(), "OFFSET", 0, "2201X"));
        Query.Select query = new Query.Select(fields, from, where, groups, select.distinct(), range);
        return on.isEmpty() ? query : firstOfEach(query, on, results);
    }

    /** Analyses a value of ORDER BY or the like, which may be the name or number of a result. */
    private Expr key(Syntax.Value value) {
        Errors.require(
                !(value instanceof Syntax.Literal), "42601", "rows cannot be sorted or grouped by a constant text");
        Field field = value instanceof Syntax.Name name && name.table() == null
                ? NameScope.find(fields, name.column())
                : null;
        if (value instanceof Syntax.Digits digits) {
            int number = digits.text().matches("\\d{1,4}") ? Integer.parseInt(digits.text()) : 0;
            Errors.require(number >= 1 && number <= fields.size(), "42P10", "the query has no column " + digits.text());
            field = fields.get(number - 1);
        }
        return field == null
                ? expressions.key(value)
                : analysis.casts.typed(field.value()).comparable();
    }

    private Query.@Nullable Groups groups(Syntax.Select select, List<Expr> results) {
        List<Expr> keys = new ArrayList<>();
        for (Syntax.Value group : select.groups()) {
            for (Syntax.Value value :
                    group instanceof Syntax.Operator row && row.name().equals("row")
                            ? row.operands()
                            : List.of(group)) {
                // a column of a table takes precedence over a result of the same name
                boolean input = value instanceof Syntax.Name name
                        && name.table() == null
                        && NameScope.find(scope.fields, name.column()) != null;
                keys.add(Grouping.ofOneRow(input ? expressions.key(value) : key(value), "GROUP BY"));
            }
        }
        Syntax.Value condition = select.having();
        Expr having =
                condition == null ? null : analysis.casts.implicit(expressions.analyse(condition), BOOL, "HAVING");
        if (keys.isEmpty()
                && having == null
                && results.stream().noneMatch(value -> value.contains(Grouping::isAggregate))) {
            return null;
        }
        Lists.concat(results, Lists.optional(having)).forEach(value -> Grouping.check(value, keys, scope));
        Errors.refuse(
                keys.isEmpty()
                        && fields.stream().noneMatch(field -> field.value().contains(Grouping::isAggregate)),
                "one group without an aggregate among the results",
                "add count(*)");
        return new Query.Groups(keys, having);
    }

    /** SQLite takes a negative number for no limit, and refuses null. */
    private @Nullable Expr count(Syntax.@Nullable Value value, String clause, long none, String sqlState) {
        Expr count = expressions.clause(value, INT8, clause);
        if (count == null
                || (count.plain() instanceof Expr.Constant constant
                        && constant.value() instanceof Long number
                        && number >= 0)) {
            return count;
        }
        return analysis.calls.call(
                "$least", Op.COALESCE.of(INT8, count, Expr.of(none)), Expr.of(0), Expr.of(sqlState), Expr.of(clause));
    }

    /** Expresses DISTINCT ON by numbering the rows of each key. The values are the results, the order and the keys. */
    private Query firstOfEach(Query.Select query, List<Expr> keys, List<Expr> values) {
        Query.Range range = query.range();
        Errors.require(
                range.order().stream()
                        .map(Expr.Order::value)
                        .distinct()
                        .limit(keys.stream().distinct().count())
                        .allMatch(keys::contains),
                "42P10",
                "ORDER BY must begin with the expressions of DISTINCT ON");
        List<Field> inner = Lists.map(values, value -> new Field("", analysis.casts.typed(value)));
        Query.Derived rows = analysis.derived(
                new Query.Select(inner, query.from(), query.where(), query.groups(), false, Query.Range.ALL));
        Function<Query.Derived, List<Expr.Order>> order = from -> Lists.map(
                range.order(),
                term -> new Expr.Order(from.value(values.indexOf(term.value())), term.descending(), term.nullsFirst()));
        Expr.Window window = new Expr.Window(
                Lists.map(keys, key -> rows.value(values.indexOf(key))), order.apply(rows), null, null, null);
        Field number = new Field("", new Expr.Aggregate("row_number", INT8, List.of(), false, List.of(), null, window));
        Query.Derived numbered =
                analysis.derived(new Query.Select(Lists.concat(rows.fields(), List.of(number)), rows, null));
        return new Query.Select(
                Lists.zip(fields, numbered.fields(), (field, column) -> new Field(field.name(), column.value())),
                numbered,
                new Expr.Comparison("=", numbered.value(values.size()), Expr.of(1)),
                null,
                false,
                new Query.Range(order.apply(numbered), range.limit(), range.offset()));
    }
}
