package dev.corrosion.store.sqlite.rewrite;

import static dev.corrosion.store.sqlite.rewrite.EditedSql.words;

import dev.corrosion.sql.DecimalType;
import dev.corrosion.sql.SqlNames;
import dev.corrosion.sql.TableColumn;
import dev.corrosion.store.sqlite.rewrite.QueryReader.Result;
import dev.corrosion.store.sqlite.rewrite.Scope.Column;
import dev.corrosion.store.sqlite.rewrite.Scope.Source;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.StringJoiner;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Reads one INSERT, UPDATE or DELETE, and rounds what it writes to decimal and integer columns. */
final class WriteReader {

    private static final Set<String> AFTER_SET = words("FROM");
    private static final Set<String> AFTER_ROWS = words("ON RETURNING UNION INTERSECT EXCEPT");
    private static final Set<String> COMPOUNDS = words("UNION INTERSECT EXCEPT");
    private static final Set<String> ACTION = words("DO");

    /** @param decimal null if the column has another type */
    private record Target(String name, @Nullable DecimalType decimal, boolean integer) {}

    private final EditedSql sql;
    private final Rewrite rewrite;
    private final QueryReader queries;
    private final ExpressionReader expressions;
    private String table = "";
    private TimeWrites times;
    private List<TableColumn> declared = List.of();

    WriteReader(EditedSql sql, Rewrite rewrite, QueryReader queries) {
        this.sql = sql;
        this.rewrite = rewrite;
        this.queries = queries;
        this.expressions = queries.expressions;
        this.times = new TimeWrites(sql, rewrite, expressions.times, table, table);
    }

    /** Returns the columns of RETURNING. */
    Result read(Scope outer) {
        String verb = sql.word(sql.at++);
        sql.at += sql.is("OR") ? 2 : 0;
        if (!verb.equals("UPDATE")) {
            sql.expect(verb.equals("DELETE") ? "FROM" : "INTO");
        }
        table = queries.tableName();
        declared = rewrite.schema().columns(table);
        String name = sql.take("AS") ? sql.name() : table;
        sql.at += sql.is("INDEXED") ? 3 : sql.is("NOT") ? 2 : 0;
        Scope scope = scope(outer, name);
        times = new TimeWrites(sql, rewrite, expressions.times, table, name);
        if (verb.equals("UPDATE")) {
            update(scope);
        } else if (!verb.equals("DELETE")) {
            insert(outer);
            upserts(scope(outer, name, "excluded"));
        }
        queries.where(scope);
        List<Column> returned = sql.take("RETURNING") ? queries.result(scope(outer, table)) : List.of();
        queries.orderAndLimit(scope);
        return new Result(returned, !returned.contains(Scope.UNKNOWN));
    }

    private Scope scope(Scope outer, String... names) {
        Scope scope = new Scope(outer);
        for (String name : names) {
            scope.sources.add(new Source(name, rewrite.columns(table), List.of()));
        }
        return scope;
    }

    private void update(Scope scope) {
        int set = sql.at;
        sql.at = sql.find(AFTER_SET);
        boolean joins = sql.take("FROM");
        if (joins) {
            queries.tables(scope);
        }
        int rest = sql.at;
        sql.at = set;
        assignments(scope);
        if (!joins
                && IntStream.range(set, sql.at)
                        .anyMatch(token -> sql.word(token).equals("SELECT"))) {
            // Only with FROM does SQLite calculate all values first. Without it, a subquery sees the rows changed so
            // far.
            sql.replace(set, sql.at - 1, sql.text(set, sql.at - 1) + " FROM (SELECT 1)");
        }
        sql.at = joins ? rest : sql.at;
    }

    private void assignments(Scope scope) {
        sql.expect("SET");
        do {
            List<String> names = sql.is("(") ? sql.names() : List.of(sql.name());
            List<Target> targets = targets(names);
            if (!sql.take("==")) {
                sql.expect("=");
            }
            if (targets.size() == 1) {
                Operand value = expressions.read(scope);
                times.assigned(names, List.of(value));
                store(targets.get(0), value);
                continue;
            }
            sql.expect("(");
            if (queries.begins()) {
                query(scope, names, targets);
            } else {
                row(scope, targets, values -> times.assigned(names, values));
            }
            sql.expect(")");
        } while (sql.take(","));
    }

    private void insert(Scope scope) {
        List<String> names = sql.is("(")
                ? sql.names()
                : declared.stream()
                        .filter(column -> column.kind() == TableColumn.Kind.ORDINARY)
                        .map(TableColumn::name)
                        .toList();
        List<Target> targets = targets(names);
        times.addDefaults(names);
        if (sql.take("DEFAULT")) {
            sql.expect("VALUES");
        } else if (!COMPOUNDS.contains(sql.word(sql.find(AFTER_ROWS))) && sql.take("VALUES")) {
            do {
                sql.expect("(");
                row(scope, targets, values -> times.inserted(names, values));
                sql.expect(")");
            } while (sql.take(","));
        } else {
            int first = sql.at;
            query(scope, names, targets);
            times.insertedQuery(names, first);
        }
    }

    private void upserts(Scope scope) {
        while (sql.take("ON")) {
            sql.at = sql.find(ACTION); // the target must stay as its index has it
            sql.expect("DO");
            if (!sql.take("NOTHING")) {
                sql.expect("UPDATE");
                assignments(scope);
                queries.where(scope);
            }
        }
    }

    private List<Target> targets(List<String> names) {
        List<Target> targets = new ArrayList<>();
        for (String name : names) {
            String type = "";
            for (TableColumn column : declared) {
                type = SqlNames.same(column.name(), name) ? column.type() : type;
            }
            targets.add(new Target(
                    table + "." + name, DecimalType.of(type), rewrite.roundsIntegers() && ValueType.isWhole(type)));
        }
        return targets;
    }

    private void row(Scope scope, List<Target> targets, Consumer<List<Operand>> withTimes) {
        List<Operand> values = expressions.list(scope);
        withTimes.accept(values);
        for (int i = 0; i < Math.min(values.size(), targets.size()); i++) {
            store(targets.get(i), values.get(i));
        }
    }

    private void store(Target target, Operand value) {
        DecimalType type = typeFor(target, value.type(), value);
        if (type != null) {
            sql.replace(value.first(), value.last(), Calculations.stored(source(type, value), type, target.name()));
        }
    }

    /** Returns the type to which a value is rounded; null if it is stored as it is. */
    private @Nullable DecimalType typeFor(Target target, ValueType type, @Nullable Operand value) {
        if (!target.integer()) {
            return target.decimal();
        }
        boolean whole = type.kind() == ValueType.Kind.INTEGER || type.kind() == ValueType.Kind.ANY;
        return whole && rewrite.assumesWhole(value) ? null : DecimalType.WHOLE;
    }

    /** A REAL that the user has asked for, as with {@code 1 / 3.0}, is stored as one where no scale is declared. */
    private String source(DecimalType type, Operand value) {
        boolean real =
                value.type().isLiteral() && type.scale() < 0 && !value.type().hasScale();
        return real ? value.number(sql) : value.exact(sql);
    }

    private void query(Scope scope, List<String> written, List<Target> targets) {
        int first = sql.at;
        Result result = queries.read(scope);
        List<Column> columns = result.columns();
        columns.forEach(column -> times.selected(column.value()));
        boolean known = !columns.contains(Scope.UNKNOWN);
        if (known && columns.size() != targets.size()) {
            return; // SQLite refuses it
        }
        List<String> names = new ArrayList<>();
        StringJoiner selected = new StringJoiner(", ");
        boolean rounds = false;
        for (int i = 0; i < targets.size(); i++) {
            Column column = known ? columns.get(i) : Scope.UNKNOWN;
            DecimalType type = typeFor(targets.get(i), column.type(), null);
            names.add("c" + i);
            String time = times.fromQuery(written.get(i), "c" + i, column, first);
            selected.add(
                    type == null
                            ? time
                            : Calculations.stored("c" + i, type, targets.get(i).name()));
            rounds |= type != null || !time.equals("c" + i);
            Operand value = column.value();
            if (type != null && value != null && value.digits() != null && result.mayHaveDigits()) {
                sql.replace(value.first(), value.last(), source(type, value));
            }
        }
        if (rounds) {
            // Without a WHERE, SQLite would take the ON of an upsert for that of a join.
            String query = sql.text(first, sql.at - 1);
            sql.replace(first, sql.at - 1, QueryReader.renamed(query, names, selected.toString()) + " WHERE 1");
        }
    }
}
