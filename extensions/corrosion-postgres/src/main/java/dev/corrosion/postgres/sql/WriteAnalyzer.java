package dev.corrosion.postgres.sql;

import static dev.corrosion.postgres.type.PgType.BOOL;
import static dev.corrosion.postgres.type.PgType.INT8;

import dev.corrosion.postgres.sql.Query.Field;
import dev.corrosion.postgres.sql.Tables.Column;
import dev.corrosion.postgres.sql.routines.Errors;
import dev.corrosion.postgres.sql.routines.Lists;
import dev.corrosion.postgres.type.PgException;
import dev.corrosion.postgres.type.PgType;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/** Analyses one INSERT, UPDATE or DELETE. */
final class WriteAnalyzer {
    private final Analysis analysis;
    private final Syntax.Table table;
    private final NameScope outer;
    private final NameScope scope;
    private final List<Column> columns;
    private final List<String> key;

    /** Tables that the queries of WITH read. */
    private final List<String> readByWith;

    WriteAnalyzer(Analysis analysis, Syntax.Table table, NameScope outer) {
        this.analysis = analysis;
        this.table = table;
        this.outer = outer;
        this.scope = new NameScope(outer);
        this.columns = new FromAnalyzer(analysis, scope).addTable(table, table.name());
        this.key = columns.stream().filter(Column::key).map(Column::name).toList();
        this.readByWith = List.copyOf(analysis.reads);
    }

    Query analyse(Syntax.Statement write) {
        return write instanceof Syntax.Insert insert ? insert(insert) : change((Syntax.Change) write);
    }

    private Query change(Syntax.Change change) {
        Syntax.From tables = change.from();
        Query.From from = tables == null ? null : new FromAnalyzer(analysis, scope).analyse(tables);
        Expr where = new ExpressionAnalyzer(analysis, scope).clause(change.where(), BOOL, "WHERE");
        List<Query.Assignment> assignments = assignments(change.assignments(), scope);
        if (from == null && !assignments.isEmpty() && readsTarget(0)) {
            // with FROM, SQLite calculates all new rows before it changes the first
            from = analysis.derived(new Query.Select(List.of(), null, null));
        }
        return new Query.Change(returning(change.returning()), table.name(), assignments, from, where);
    }

    /** Returns whether a query may have read the written table, not counting a number of the first reads. */
    private boolean readsTarget(int skipped) {
        boolean common = !Collections.disjoint(outer.usedCommon, outer.common.keySet());
        return Lists.concat(
                        analysis.reads.subList(skipped, analysis.reads.size()), common ? readByWith : List.<String>of())
                .stream()
                .anyMatch(name -> name.equalsIgnoreCase(table.name())
                        || (analysis.tables instanceof SchemaTables schema && schema.isView(name)));
    }

    /** Analyses a clause that SQLite evaluates when it has already changed rows. */
    private <T> T duringWrite(String clause, Supplier<T> analyser) {
        int before = analysis.reads.size();
        outer.usedCommon.clear();
        T result = analyser.get();
        Errors.refuse(
                readsTarget(before),
                "a subquery of the written table or of a view in " + clause,
                "query it in a statement of its own");
        return result;
    }

    private List<Field> returning(List<Syntax.Item> items) {
        return Lists.map(
                duringWrite("RETURNING", () -> new ExpressionAnalyzer(analysis, scope).fields(items)), field -> {
                    Errors.refuse(
                            field.value()
                                    .contains(part -> part instanceof Expr.Column column
                                            && !column.source().equals(table.name())),
                            "RETURNING with columns of other tables",
                            "name those of the written table");
                    return new Field(field.name(), Grouping.ofOneRow(analysis.casts.typed(field.value()), "RETURNING"));
                });
    }

    private List<Column> targets(List<String> names, String repeatedState) {
        List<Column> targets = Lists.map(names, this::column);
        Errors.require(new HashSet<>(targets).size() == targets.size(), repeatedState, "a column is named twice");
        return targets;
    }

    private Column column(String name) {
        for (Column column : columns) {
            if (column.name().equalsIgnoreCase(name)) {
                return column;
            }
        }
        throw new PgException("42703", "column \"" + name + "\" of relation \"" + table.name() + "\" does not exist");
    }

    private Expr assigned(Expr value, Column column) {
        SchemaTables.Declaration declaration = analysis.declaration(table.name(), column.name());
        if (declaration.generated()) {
            throw new PgException("428C9", "column \"" + column.name() + "\" is generated; leave it out");
        }
        Expr stored = analysis.casts.assigned(value, column, declaration);
        // SQLite would replace null by a new id
        return column.key()
                        && column.type() == INT8
                        && !(stored.plain() instanceof Expr.Constant constant && constant.value() != null)
                ? analysis.calls.call("$key", stored, Expr.of(table.name() + '.' + column.name()))
                : stored;
    }

    private List<Query.Assignment> assignments(List<Syntax.Assignment> written, NameScope visible) {
        targets(written.stream().flatMap(set -> set.columns().stream()).toList(), "42601");
        List<Query.Assignment> assignments = new ArrayList<>();
        for (Syntax.Assignment set : written) {
            List<Column> targets = Lists.map(set.columns(), this::column);
            if (targets.size() > 1
                    && set.value() instanceof Syntax.Subquery subquery
                    && subquery.use() == Syntax.Use.SCALAR) {
                Query query = analysis.queries.analyse(subquery.query(), visible);
                Query row = analysis.queries.converted(
                        query, fitting(targets, query.fields().size(), true), this::assigned);
                assignments.add(new Query.Assignment(
                        set.columns(), new Expr.Subquery(subquery.use(), row, PgType.RECORD, List.of()), null));
            } else {
                List<Expr> values = Comparisons.items(
                        Grouping.ofOneRow(new ExpressionAnalyzer(analysis, visible).analyse(set.value()), "UPDATE"));
                assignments.addAll(Lists.zip(
                        values,
                        fitting(targets, values.size(), true),
                        (value, column) -> new Query.Assignment(
                                List.of(column.name()),
                                assigned(value, column),
                                PlainSums.isSum(value) ? value : null)));
            }
        }
        return assignments;
    }

    /** Without names, fewer values than columns are allowed. */
    private static List<Column> fitting(List<Column> targets, int values, boolean named) {
        Errors.require(values <= targets.size(), "42601", "the statement has more values than columns");
        Errors.require(values == targets.size() || !named, "42601", "the statement has more columns than values");
        return targets.subList(0, values);
    }

    private Query insert(Syntax.Insert insert) {
        boolean named = !insert.columns().isEmpty();
        List<Column> targets = named ? targets(insert.columns(), "42701") : columns;
        Syntax.Statement source = insert.rows();
        Query rows = null;
        if (source instanceof Syntax.Values values) {
            List<Column> all = fitting(targets, QueryAnalyzer.width(values), named);
            // SQLite has no DEFAULT among values, so that such columns are left out
            List<Integer> kept = IntStream.range(0, all.size())
                    .filter(i -> !values.rows().stream().allMatch(row -> row.get(i) instanceof Syntax.Default))
                    .boxed()
                    .toList();
            Errors.refuse(
                    kept.isEmpty() && values.rows().size() > 1,
                    "DEFAULT for all values of several rows",
                    "insert each row");
            ExpressionAnalyzer expressions = new ExpressionAnalyzer(analysis, new NameScope(outer));
            targets = Lists.map(kept, all::get);
            rows = kept.isEmpty()
                    ? null
                    : QueryAnalyzer.rows(Lists.map(
                            values.rows(),
                            row -> Lists.map(kept, i -> assigned(expressions.analyse(row.get(i)), all.get(i)))));
        } else if (source != null) {
            Query query = analysis.queries.analyse(source, outer);
            targets = fitting(targets, query.fields().size(), named);
            rows = analysis.queries.converted(query, targets, this::assigned);
        }
        List<String> names = Lists.map(targets, Column::name);
        Syntax.Conflict clause = insert.conflict();
        Query.Conflict conflict = null;
        if (clause != null) {
            Errors.refuse(rows == null, "ON CONFLICT without values", "give the key");
            boolean single = rows instanceof Query.Rows values && values.rows().size() == 1;
            conflict = single ? conflict(clause, List.of()) : duringWrite("ON CONFLICT", () -> conflict(clause, names));
        }
        return new Query.Insert(returning(insert.returning()), table.name(), names, rows, conflict);
    }

    private Query.Conflict conflict(Syntax.Conflict conflict, List<String> inserted) {
        String constraint = conflict.constraint();
        Errors.require(
                constraint == null || constraint.equalsIgnoreCase(table.name() + "_pkey"),
                "42704",
                "constraint \"" + constraint + "\" for table \"" + table.name() + "\" does not exist");
        List<String> named = constraint != null
                ? key
                : Lists.map(conflict.columns(), name -> column(name).name());
        Errors.require(
                named.isEmpty() || Set.copyOf(named).equals(Set.copyOf(key)),
                "42P10",
                "ON CONFLICT must name the columns of the primary key");
        NameScope both = new NameScope(outer);
        both.add(scope.sources.get(0));
        new FromAnalyzer(analysis, both)
                .addTable(new Syntax.Table(null, table.name(), new Syntax.Alias("excluded", List.of())), "excluded");
        boolean unique = !conflict.assignments().isEmpty() && inserted.containsAll(named);
        return new Query.Conflict(
                named,
                unique ? Lists.map(named, inserted::indexOf) : List.of(),
                assignments(conflict.assignments(), both),
                new ExpressionAnalyzer(analysis, both).clause(conflict.where(), BOOL, "WHERE"));
    }
}
