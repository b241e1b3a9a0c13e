package dev.corrosion.postgres.sql;

import dev.corrosion.postgres.sql.routines.Lists;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Query or write of the typed tree. */
sealed interface Query {
    /** Returns the result columns. */
    List<Field> fields();

    default List<Expr> values() {
        return Lists.map(fields(), Field::value);
    }

    /** Returns the name by which other queries know a result column, which is that of SQLite for VALUES. */
    static String column(int index) {
        return "column" + (index + 1);
    }

    record Field(String name, Expr value) {}

    record Select(
            List<Field> fields,
            @Nullable From from,
            @Nullable Expr where,
            @Nullable Groups groups,
            boolean distinct,
            Range range)
            implements Query {
        Select(List<Field> fields, @Nullable From from, @Nullable Expr where) {
            this(fields, from, where, null, false, Range.ALL);
        }

        Select with(List<Field> others) {
            return new Select(others, from, where, groups, distinct, range);
        }
    }

    /** Without keys, all rows are one group. */
    record Groups(List<Expr> keys, @Nullable Expr having) {}

    record Range(
            List<Expr.Order> order,
            @Nullable Expr limit,
            @Nullable Expr offset) {
        static final Range ALL = new Range(List.of(), null, null);
    }

    record Rows(List<Field> fields, List<List<Expr>> rows) implements Query {}

    record SetOperation(List<Field> fields, String operator, Query left, Query right) implements Query {}

    record Common(String name, boolean materialized, Query query) {}

    record With(List<Common> tables, Query body) implements Query {
        @Override
        public List<Field> fields() {
            return body.fields();
        }
    }

    /** An item of SET. The sum is its value before the conversion to the column, if that adds or subtracts numbers. */
    record Assignment(
            List<String> columns, Expr value, @Nullable Expr sum) {}

    /** ON CONFLICT. The new rows must differ in the columns at the positions {@code unique}, if there are any. */
    record Conflict(
            List<String> key,
            List<Integer> unique,
            List<Assignment> assignments,
            @Nullable Expr where) {}

    record Insert(
            List<Field> fields,
            String table,
            List<String> columns,
            @Nullable Query rows,
            @Nullable Conflict conflict) implements Query {}

    /** UPDATE, or DELETE if there are no assignments. */
    record Change(
            List<Field> fields,
            String table,
            List<Assignment> assignments,
            @Nullable From from,
            @Nullable Expr where) implements Query {}

    sealed interface From {}

    record Table(@Nullable String schema, String name, String source) implements From {}

    record Derived(Query query, String source) implements From {
        /** Returns the columns as the outer query sees them. */
        List<Field> fields() {
            List<Field> fields = new ArrayList<>();
            for (Field field : query.fields()) {
                fields.add(new Field(
                        field.name(),
                        new Expr.Column(
                                source, column(fields.size()), field.value().type())));
            }
            return fields;
        }

        Expr value(int index) {
            return fields().get(index).value();
        }
    }

    /** One row for each element of an array, with the columns {@code key}, from 0, and {@code value}. */
    record Elements(Expr array, String source) implements From {}

    record Join(
            Syntax.Side side,
            From left,
            From right,
            @Nullable Expr on) implements From {}
}
