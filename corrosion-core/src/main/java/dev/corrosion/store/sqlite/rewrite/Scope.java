package dev.corrosion.store.sqlite.rewrite;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The names that a part of a statement can use, in lower case. */
final class Scope {

    /**
     * Column of a table or of a result.
     *
     * @param listed whether {@code *} has it
     * @param value its expression in a result; null if it comes from {@code *} or a table
     * @param named whether the result has an alias for it
     */
    record Column(
            String name,
            ValueType type,
            boolean listed,
            @Nullable Operand value,
            boolean named) {

        Column(String name, ValueType type, boolean listed) {
            this(name, type, listed, null, false);
        }
    }

    /** Stands for the columns of a table that is not known. */
    static final Column UNKNOWN = new Column("", ValueType.OTHER, true);

    /** @param shared columns of USING, which {@code *} takes from an earlier table */
    record Source(String name, List<Column> columns, List<String> shared) {}

    final List<Source> sources = new ArrayList<>();
    final Map<String, List<Column>> withTables = new HashMap<>();

    /** The result, once it has been read. Later clauses can use its aliases. */
    List<Column> result = List.of();

    /** The first token of the condition of the WHERE, once that is reached. */
    int where = -1;

    /** Whether the result is that of a UNION, whose ORDER BY must repeat its columns. */
    boolean compound;

    private final @Nullable Scope outer;

    Scope(@Nullable Scope outer) {
        this.outer = outer;
    }

    /** Returns the names that a subquery in FROM can use, which are not those of its neighbours. */
    Scope outer() {
        return outer == null ? new Scope(null) : outer;
    }

    @Nullable List<Column> withTable(String name) {
        List<Column> own = withTables.get(name);
        return own != null || outer == null ? own : outer.withTable(name);
    }

    /** Returns a column of a table, without a value, or else one of the result. */
    @Nullable Column find(@Nullable String table, String name) {
        for (Source source : sources) {
            if (table == null || table.equals(source.name)) {
                for (Column column : source.columns) {
                    if (column.name.equals(name)) {
                        return column;
                    }
                }
            }
        }
        Column alias = table == null ? alias(name) : null;
        return alias != null || outer == null ? alias : outer.find(table, name);
    }

    /** Returns the table in which this very column was found. */
    @SuppressWarnings("ReferenceEquality") // a table that is joined with itself has equal ones
    @Nullable Source sourceOf(Column found) {
        for (Source source : sources) {
            if (source.columns.stream().anyMatch(column -> column == found)) {
                return source;
            }
        }
        return outer == null ? null : outer.sourceOf(found);
    }

    @Nullable Column alias(String name) {
        for (Column column : result) {
            if (column.named && column.name.equals(name)) {
                return column;
            }
        }
        return null;
    }

    /** Returns the columns of {@code *} or {@code table.*}. */
    List<Column> star(@Nullable String table) {
        List<Column> all = new ArrayList<>();
        for (Source source : sources) {
            for (Column column : source.columns) {
                if (column.listed
                        && (table == null ? !source.shared.contains(column.name) : table.equals(source.name))) {
                    all.add(column);
                }
            }
        }
        return all.isEmpty() ? List.of(UNKNOWN) : all;
    }

    /** Returns a result as a table, whose columns may have other names. */
    static List<Column> asTable(List<Column> result, List<String> names) {
        List<Column> columns = new ArrayList<>();
        for (int i = 0; i < (names.isEmpty() ? result.size() : names.size()); i++) {
            Column column = i < result.size() ? result.get(i) : UNKNOWN;
            columns.add(
                    names.isEmpty() && column.equals(UNKNOWN)
                            ? UNKNOWN
                            : new Column(names.isEmpty() ? column.name : names.get(i), column.type, true));
        }
        return columns;
    }
}
