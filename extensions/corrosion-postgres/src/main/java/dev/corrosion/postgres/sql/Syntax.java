package dev.corrosion.postgres.sql;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Syntax tree: a statement as it is written, before names are looked up and types are known. */
final class Syntax {
    private Syntax() {}

    sealed interface Value {}

    /** Text in quotes, or NULL. */
    record Literal(@Nullable String text) implements Value {}

    record Digits(String text) implements Value {}

    record Parameter(int number) implements Value {}

    record Name(@Nullable String table, String column) implements Value {}

    record Star(@Nullable String table) implements Value {}

    record Default() implements Value {}

    record Cast(Value value, TypeName type) implements Value {}

    record Field(Value value, String name) implements Value {}

    /** Operator that is a symbol or consists of keywords, such as {@code +} or {@code is null}. */
    record Operator(String name, List<Value> operands) implements Value {
        Operator(String name, Value... operands) {
            this(name, List.of(operands));
        }
    }

    /** Operator with ANY or ALL. */
    record Quantified(String operator, Value left, Value right, boolean all) implements Value {}

    /** The last result is that of ELSE. */
    record Case(@Nullable Value subject, List<Value> tests, List<Value> results) implements Value {}

    /** What an expression takes from a subquery. */
    enum Use {
        SCALAR,
        EXISTS,
        ARRAY,
        ROWS
    }

    record Subquery(Use use, Statement query) implements Value {}

    record Call(
            String name,
            List<Value> arguments,
            boolean distinct,
            List<Order> order,
            @Nullable Value filter,
            @Nullable Window window)
            implements Value {
        Call(String name, Value... arguments) {
            this(name, List.of(arguments), false, List.of(), null, null);
        }
    }

    record Order(Value value, boolean descending, boolean nullsFirst) {}

    record Window(
            @Nullable String base,
            List<Value> partition,
            List<Order> order,
            @Nullable Frame frame) {}

    /** The texts are keywords, such as {@code rows} and {@code no others}. */
    record Frame(String unit, Bound start, Bound end, String exclusion) {}

    record Bound(@Nullable Value offset, String side) {}

    record Item(Value value, @Nullable String alias) {}

    sealed interface From {}

    record Alias(String name, List<String> columns) {}

    record Table(@Nullable String schema, String name, Alias alias) implements From {}

    record Derived(Statement query, Alias alias) implements From {}

    record Rows(Call call, boolean ordinality, Alias alias) implements From {}

    enum Side {
        INNER,
        LEFT,
        RIGHT,
        FULL
    }

    record Join(Side side, From left, From right, @Nullable Value on, List<String> using, boolean natural)
            implements From {}

    sealed interface Statement {}

    record Select(
            boolean distinct,
            List<Value> distinctOn,
            List<Item> items,
            @Nullable From from,
            @Nullable Value where,
            List<Value> groups,
            @Nullable Value having,
            Map<String, Window> windows)
            implements Statement {
        Select(List<Item> items, From from) {
            this(false, List.of(), items, from, null, List.of(), null, Map.of());
        }

        static Select all(From from) {
            return new Select(List.of(new Item(new Star(null), null)), from);
        }
    }

    record Values(List<List<Value>> rows) implements Statement {}

    record SetOperation(String operator, boolean all, Statement left, Statement right) implements Statement {}

    /** Query with the clauses at its end. */
    record Sorted(
            Statement query,
            List<Order> order,
            @Nullable Value limit,
            @Nullable Value offset,
            boolean locks,
            boolean nowait)
            implements Statement {}

    record Common(Alias alias, boolean materialized, Statement query) {}

    record With(boolean recursive, List<Common> tables, Statement body) implements Statement {}

    record Assignment(List<String> columns, Value value) {}

    /** ON CONFLICT; without assignments it does nothing. */
    record Conflict(
            List<String> columns,
            @Nullable String constraint,
            List<Assignment> assignments,
            @Nullable Value where) {}

    record Insert(
            Table table,
            List<String> columns,
            @Nullable Statement rows,
            @Nullable Conflict conflict,
            List<Item> returning)
            implements Statement {}

    /** UPDATE, or DELETE if there are no assignments. */
    record Change(
            Table table,
            List<Assignment> assignments,
            @Nullable From from,
            @Nullable Value where,
            List<Item> returning) implements Statement {}
}
