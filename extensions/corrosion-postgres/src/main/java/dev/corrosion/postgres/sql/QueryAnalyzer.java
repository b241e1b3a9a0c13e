package dev.corrosion.postgres.sql;

import static dev.corrosion.postgres.type.PgType.UNKNOWN;

import dev.corrosion.postgres.sql.Query.Field;
import dev.corrosion.postgres.sql.routines.Errors;
import dev.corrosion.postgres.sql.routines.Lists;
import dev.corrosion.postgres.sql.routines.Types;
import dev.corrosion.postgres.type.PgType;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;
import java.util.stream.IntStream;

/** Analyses WITH, VALUES, UNION and the like. */
final class QueryAnalyzer {
    private final Analysis analysis;

    QueryAnalyzer(Analysis analysis) {
        this.analysis = analysis;
    }

    /** Analyses a query whose results need no certain types. */
    Query typed(Syntax.Statement statement, NameScope outer) {
        Query query = analyse(statement, outer);
        return converted(query, query.fields(), (value, field) -> analysis.casts.typed(value));
    }

    /** Analyses a query. Literals among its results have no type until it is {@link #converted}. */
    Query analyse(Syntax.Statement statement, NameScope outer) {
        analysis.enter();
        return analysis.leave(node(statement, outer));
    }

    private Query node(Syntax.Statement statement, NameScope outer) {
        if (statement instanceof Syntax.Select select) {
            return new SelectAnalyzer(analysis, outer)
                    .analyse(select, new Syntax.Sorted(select, List.of(), null, null, false, false));
        } else if (statement instanceof Syntax.Sorted sorted) {
            Errors.refuse(
                    sorted.locks() && sorted.query() instanceof Syntax.SetOperation,
                    "FOR UPDATE with UNION",
                    "lock the rows of each table");
            Syntax.Select select = sorted.query() instanceof Syntax.Select plain
                    ? plain
                    : Syntax.Select.all(new Syntax.Derived(sorted.query(), new Syntax.Alias("", List.of())));
            return new SelectAnalyzer(analysis, outer).analyse(select, sorted);
        } else if (statement instanceof Syntax.With with) {
            NameScope scope = new NameScope(outer);
            return new Query.With(common(with, scope), analyse(with.body(), scope));
        } else if (statement instanceof Syntax.SetOperation operation) {
            return combined(operation, analyse(operation.left(), outer), analyse(operation.right(), outer));
        } else if (statement instanceof Syntax.Values values) {
            int width = width(values);
            List<List<Expr>> rows =
                    Lists.map(values.rows(), new ExpressionAnalyzer(analysis, new NameScope(outer))::all);
            List<PgType> types = IntStream.range(0, width)
                    .mapToObj(i -> analysis.casts.common(Lists.map(rows, row -> row.get(i)), "42804"))
                    .toList();
            return rows(Lists.map(rows, row -> Lists.zip(row, types, analysis.casts::to)));
        }
        throw Errors.unsupported(
                "a write inside of WITH or a query", "send the statements one after the other, in a transaction");
    }

    static int width(Syntax.Values values) {
        int width = values.rows().get(0).size();
        Errors.require(
                values.rows().stream().allMatch(row -> row.size() == width),
                "42601",
                "the rows of VALUES have different lengths");
        return width;
    }

    static Query rows(List<List<Expr>> rows) {
        rows.forEach(row -> row.forEach(value -> Grouping.ofOneRow(value, "VALUES")));
        List<Field> fields = new ArrayList<>();
        rows.get(0).forEach(value -> fields.add(new Field(Query.column(fields.size()), value)));
        return new Query.Rows(fields, rows);
    }

    private Query combined(Syntax.SetOperation operation, Query left, Query right) {
        Errors.require(
                left.fields().size() == right.fields().size(),
                "42601",
                "each UNION, INTERSECT or EXCEPT query must have the same number of columns");
        List<PgType> types = Lists.zip(
                left.values(),
                right.values(),
                (first, second) -> analysis.casts.common(List.of(first, second), "42804"));
        Query first = converted(left, types, analysis.casts::to);
        if (!operation.all()) {
            first.values().forEach(Expr::comparable);
        }
        return new Query.SetOperation(
                first.fields(),
                operation.operator() + (operation.all() ? " ALL" : ""),
                first,
                converted(right, types, analysis.casts::to));
    }

    /** Converts each result of a query for its target. */
    <T> Query converted(Query query, List<T> targets, BiFunction<Expr, T, Expr> conversion) {
        if (query instanceof Query.With with) {
            return new Query.With(with.tables(), converted(with.body(), targets, conversion));
        }
        BiFunction<Field, T, Field> convert =
                (field, target) -> new Field(field.name(), conversion.apply(field.value(), target));
        if (query instanceof Query.Select select && !select.distinct()) {
            return select.with(Lists.zip(select.fields(), targets, convert));
        }
        Query.Derived rows = analysis.derived(query);
        List<Field> fields = Lists.zip(rows.fields(), targets, convert);
        return fields.equals(rows.fields()) ? query : new Query.Select(fields, rows, null);
    }

    /** Analyses the queries of WITH and adds their names to a scope. */
    List<Query.Common> common(Syntax.With with, NameScope scope) {
        List<Query.Common> tables = new ArrayList<>();
        for (Syntax.Common table : with.tables()) {
            String alias = table.alias().name();
            Errors.require(!scope.common.containsKey(alias), "42712", "WITH has \"" + alias + "\" twice");
            Errors.refuse(
                    with.recursive() && scope.usedCommon.contains(alias),
                    "using \"" + alias + "\" before its definition",
                    "change the order in WITH");
            String name = analysis.source("with " + alias);
            Query query;
            if (with.recursive() && table.query() instanceof Syntax.SetOperation union) {
                Query start = typed(union.left(), scope);
                define(scope, table.alias(), name, start);
                scope.usedCommon.remove(alias);
                query = combined(union, start, analyse(union.right(), scope));
                List<Boolean> same = Lists.zip(
                        start.values(),
                        query.values(),
                        (first, all) -> Types.base(first.type()) == Types.base(all.type())
                                || all.type() == UNKNOWN
                                || Types.isInteger(all.type()));
                Errors.require(
                        !scope.usedCommon.contains(alias) || !same.contains(false),
                        "42804",
                        "the parts of the recursive query \"" + alias
                                + "\" have different types; cast the values of the first");
            } else {
                query = typed(table.query(), scope);
            }
            define(scope, table.alias(), name, query);
            tables.add(new Query.Common(
                    name,
                    table.materialized() || query.values().stream().anyMatch(value -> value.contains(Expr::isRandom)),
                    query));
        }
        return tables;
    }

    private static void define(NameScope scope, Syntax.Alias alias, String name, Query query) {
        Query shape = new Query.Rows(FromAnalyzer.renamed(query.fields(), alias), List.of());
        scope.common.put(alias.name(), new Query.Common(name, false, shape));
    }
}
