package dev.corrosion.store.sqlite.rewrite;

import static dev.corrosion.store.sqlite.rewrite.EditedSql.words;

import dev.corrosion.sql.SqlNames;
import dev.corrosion.sql.SqlToken;
import dev.corrosion.sql.SqlTokenizer;
import dev.corrosion.store.sqlite.rewrite.Scope.Column;
import dev.corrosion.store.sqlite.rewrite.Scope.Source;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Reads queries, and the views that they use. */
final class QueryReader {

    /** @param mayHaveDigits whether the query compares its columns neither for DISTINCT nor for a UNION, and all are known */
    record Result(List<Column> columns, boolean mayHaveDigits) {}

    private static final Set<String> BEGINNINGS = words("SELECT VALUES WITH");
    private static final Set<String> COMPOUNDS = words("UNION INTERSECT EXCEPT");
    private static final String CLAUSES = "FROM WHERE GROUP HAVING ORDER LIMIT UNION INTERSECT EXCEPT ON RETURNING";
    private static final Set<String> AFTER_RESULT = words(CLAUSES);
    private static final Set<String> JOINS = words("NATURAL LEFT RIGHT FULL OUTER INNER CROSS JOIN ,");
    private static final Set<String> AFTER_TABLE =
            words(CLAUSES + " NATURAL LEFT RIGHT FULL OUTER INNER CROSS JOIN USING INDEXED NOT SET");
    private static final Set<String> MATERIALIZED = words("NOT MATERIALIZED");

    final ExpressionReader expressions;
    private final EditedSql sql;
    private final Rewrite rewrite;

    /** In a view, the scopes of the statements that use it, whose WITH must not hide its tables. */
    private final List<Scope> users;

    QueryReader(EditedSql sql, Rewrite rewrite, List<Scope> users) {
        this.sql = sql;
        this.rewrite = rewrite;
        this.users = users;
        this.expressions = new ExpressionReader(sql, rewrite, this);
    }

    boolean begins() {
        return BEGINNINGS.contains(sql.word());
    }

    /** Reads a WITH, if there is one, and returns the scope with its tables. */
    Scope with(Scope outer) {
        if (!sql.take("WITH")) {
            return outer;
        }
        Scope scope = new Scope(outer);
        sql.take("RECURSIVE");
        do {
            String name = sql.name();
            List<String> names = sql.names();
            sql.expect("AS");
            sql.take(MATERIALIZED);
            sql.take(MATERIALIZED);
            sql.expect("(");
            Consumer<List<Column>> define = columns -> scope.withTables.put(name, Scope.asTable(columns, names));
            define.accept(read(scope, define).columns());
            sql.expect(")");
        } while (sql.take(","));
        return scope;
    }

    Result read(Scope outer) {
        return read(outer, columns -> {});
    }

    /** @param first gets the columns of the first SELECT, which later ones read if the query is recursive */
    private Result read(Scope around, Consumer<List<Column>> first) {
        rewrite.enter();
        Scope outer = with(around);
        Scope scope = new Scope(outer);
        Result result = select(scope);
        first.accept(result.columns());
        while (sql.take(COMPOUNDS)) {
            sql.take("ALL");
            scope.compound = true;
            result =
                    new Result(either(result.columns(), select(new Scope(outer)).columns()), false);
        }
        if (scope.compound) {
            scope.result = result.columns();
        }
        orderAndLimit(scope);
        rewrite.leave();
        return result;
    }

    void orderAndLimit(Scope scope) {
        if (sql.take("ORDER")) {
            expressions.terms(scope, true, true);
        }
        if (sql.take("LIMIT")) {
            expressions.list(scope);
            if (sql.take("OFFSET")) {
                expressions.read(scope);
            }
        }
    }

    private static List<Column> either(List<Column> first, List<Column> second) {
        List<Column> columns = new ArrayList<>();
        for (int i = 0; i < first.size(); i++) {
            Column one = first.get(i);
            ValueType type = i < second.size() ? one.type().or(second.get(i).type()) : one.type();
            columns.add(one.equals(Scope.UNKNOWN) ? one : new Column(one.name(), type, true, null, one.named()));
        }
        return columns;
    }

    private Result select(Scope scope) {
        if (sql.take("VALUES")) {
            return new Result(values(scope), false);
        }
        sql.expect("SELECT");
        boolean distinct = sql.take("DISTINCT");
        sql.take("ALL");
        int items = sql.at;
        sql.at = sql.find(AFTER_RESULT);
        boolean hasTables = sql.take("FROM");
        if (hasTables) {
            tables(scope);
        }
        int rest = sql.at;
        sql.at = items;
        List<Column> columns = result(scope);
        sql.at = hasTables ? rest : sql.at;
        scope.result = columns;
        where(scope);
        if (sql.take("GROUP")) {
            expressions.terms(scope, true, false);
        }
        if (sql.take("HAVING")) {
            expressions.read(scope);
        }
        if (sql.take("WINDOW")) {
            do {
                sql.name();
                sql.expect("AS");
                expressions.window(scope);
            } while (sql.take(","));
        }
        return new Result(columns, !distinct && !columns.contains(Scope.UNKNOWN));
    }

    void where(Scope scope) {
        if (sql.take("WHERE")) {
            scope.where = sql.at;
            expressions.read(scope);
        }
    }

    private List<Column> values(Scope scope) {
        List<Column> columns = List.of();
        do {
            List<Column> row = new ArrayList<>();
            sql.expect("(");
            do {
                row.add(new Column(
                        "column" + (row.size() + 1), expressions.read(scope).type(), true));
            } while (sql.take(","));
            sql.expect(")");
            columns = either(row, columns);
        } while (sql.take(","));
        return columns;
    }

    /** Reads the list of SELECT or RETURNING. */
    List<Column> result(Scope scope) {
        List<Column> columns = new ArrayList<>();
        do {
            int first = sql.at;
            if (sql.is("*")
                    || (sql.word(first + 1).equals(".") && sql.word(first + 2).equals("*"))) {
                List<Column> all = scope.star(sql.is("*") ? null : sql.name());
                sql.at += sql.is("*") ? 1 : 2;
                rewrite.generated.star(sql, first, scope, all);
                columns.addAll(all);
            } else {
                columns.add(column(expressions.read(scope)));
            }
        } while (sql.take(","));
        return columns;
    }

    private Column column(Operand value) {
        String alias = alias(AFTER_RESULT);
        boolean present = expressions.times.returned(value);
        if (alias != null) {
            return new Column(alias, value.type(), true, value, true);
        }
        int first = value.first();
        int last = value.last();
        while (sql.word(first).equals("(") && sql.word(last).equals(")")) {
            first++;
            last--;
        }
        SqlToken end = sql.token(last);
        boolean isName = !present && end.isName();
        boolean qualified = (last - first == 2 || last - first == 4)
                && sql.word(first + 1).equals(".")
                && sql.word(last - 1).equals(".");
        if (isName && (first == last || qualified)) {
            if (value.digits() != null) {
                sql.alias(value.first(), value.last(), rewrite.generated.asDeclared(end.name()));
            }
            return new Column(SqlNames.lower(end.name()), value.type(), true, value, false);
        }
        String label = sql.original(value.first(), value.last());
        if (sql.isEdited(value.first(), value.last())) {
            sql.alias(value.first(), value.last(), label);
        }
        return new Column(SqlNames.lower(label), value.type(), true, value, false);
    }

    private @Nullable String alias(Set<String> following) {
        boolean window = sql.is("WINDOW") && sql.word(sql.at + 2).equals("AS");
        return sql.take("AS") || (sql.hasName() && !window && !following.contains(sql.word())) ? sql.name() : null;
    }

    /** Reads what follows FROM. */
    void tables(Scope scope) {
        boolean natural = false;
        boolean more;
        do {
            List<String> earlier =
                    natural ? scope.star(null).stream().map(Column::name).toList() : List.of();
            int first = scope.sources.size();
            table(scope);
            List<String> shared = sql.take("USING") ? sql.names() : earlier;
            scope.sources.subList(first, scope.sources.size()).forEach(source -> source.shared()
                    .addAll(shared));
            if (sql.is("ON") && !isUpsert()) {
                sql.at++;
                expressions.read(scope);
            }
            natural = false;
            more = JOINS.contains(sql.word());
            while (JOINS.contains(sql.word())) {
                natural |= sql.word(sql.at++).equals("NATURAL");
            }
        } while (more);
    }

    private boolean isUpsert() {
        String next = sql.word(sql.at + 2);
        return sql.word(sql.at + 1).equals("CONFLICT") && (next.equals("(") || next.equals("DO"));
    }

    private void table(Scope scope) {
        if (sql.take("(")) {
            nested(scope);
            return;
        }
        int first = sql.at;
        String name = tableName();
        int last = sql.at - 1;
        List<Column> columns = first == last ? scope.withTable(name) : null;
        if (sql.take("(")) {
            expressions.list(scope);
            sql.expect(")");
        }
        String alias = tableAlias();
        String view = columns == null ? rewrite.schema().view(name) : null;
        if (columns == null && first == last && users.stream().anyMatch(user -> user.withTable(name) != null)) {
            sql.replace(first, last, "main." + sql.original(first, last));
        }
        if (view != null) {
            columns = view(scope, view, first, last, alias == null ? " AS " + sql.original(last, last) : "");
        }
        scope.sources.add(new Source(
                alias == null ? name : alias, columns == null ? rewrite.columns(name) : columns, new ArrayList<>()));
    }

    /** Takes a name, and returns it without that of its database. */
    String tableName() {
        String name = sql.name();
        return sql.take(".") ? sql.name() : name;
    }

    @Nullable String tableAlias() {
        String alias = alias(AFTER_TABLE);
        sql.at += sql.is("INDEXED") ? 3 : sql.is("NOT") ? 2 : 0;
        return alias;
    }

    private void nested(Scope scope) {
        rewrite.enter();
        int first = scope.sources.size();
        List<Column> columns = null;
        if (begins()) {
            columns = Scope.asTable(read(scope.outer()).columns(), List.of());
        } else {
            tables(scope);
        }
        sql.expect(")");
        String alias = tableAlias();
        if (columns == null && alias != null) {
            // Its columns can be named with the alias too, but * has them once.
            columns = scope.sources.subList(first, scope.sources.size()).stream()
                    .flatMap(source -> source.columns().stream())
                    .map(column -> new Column(column.name(), column.type(), false))
                    .toList();
        }
        if (columns != null) {
            scope.sources.add(new Source(alias == null ? "" : alias, columns, new ArrayList<>()));
        }
        rewrite.leave();
    }

    /** Returns the columns of a view, and puts its query in place of its name if that calculates with decimals. */
    private List<Column> view(Scope scope, String definition, int first, int last, String alias) {
        EditedSql text = new EditedSql(definition, SqlTokenizer.tokenizeStored(definition));
        rewrite.count(text.size());
        text.at = 2; // behind CREATE VIEW, as SQLite stores it
        text.name();
        List<String> names = text.spelledNames();
        text.expect("AS");
        int start = text.at;
        List<Scope> all = new ArrayList<>(users);
        all.add(scope);
        List<Column> columns =
                new QueryReader(text, rewrite, all).read(new Scope(null)).columns();
        if (text.isEdited(start, text.size())) {
            String query = text.text(start, text.size() - 1);
            sql.replace(first, last, "(" + (names.isEmpty() ? query : renamed(query, names, "*")) + ")" + alias);
        }
        return Scope.asTable(columns, names.stream().map(SqlNames::lower).toList());
    }

    /** Returns the columns of a view that is written to. */
    static List<Column> columnsOfView(Rewrite rewrite, String definition) {
        EditedSql unused = new EditedSql("", List.of());
        return new QueryReader(unused, rewrite, List.of()).view(new Scope(null), definition, 0, 0, "");
    }

    /** Returns a query that selects from another one, whose columns get these names. */
    static String renamed(String query, List<String> names, String selected) {
        return "WITH corrosion_rows (" + names.stream().map(SqlNames::quote).collect(Collectors.joining(", "))
                + ") AS (" + query + ") SELECT " + selected + " FROM corrosion_rows";
    }
}
