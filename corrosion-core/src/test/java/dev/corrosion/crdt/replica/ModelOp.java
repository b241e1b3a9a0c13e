package dev.corrosion.crdt.replica;

import dev.corrosion.crdt.PackedKey;
import dev.corrosion.crdt.Sql;
import dev.corrosion.sql.SqlNames;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Statement of a local transaction that both SQLite and the reference model can execute. */
sealed interface ModelOp {

    /** Values of columns, in the order in which the statement names them. */
    record Values(Map<String, @Nullable Object> of) {}

    /** Inserts one or more rows with complete keys. */
    record Insert(String table, List<RowKey> keys, List<Values> rows, OnConflict onConflict, Values upsert)
            implements ModelOp {}

    /** Updates one row by its key, rows by the value of a column, or all rows. */
    record Update(String table, Where where, Values set) implements ModelOp {}

    record Delete(String table, Where where) implements ModelOp {}

    /** Changes the key of a row. */
    record Move(String table, RowKey from, RowKey to, Values set, boolean replace) implements ModelOp {}

    record Savepoint() implements ModelOp {}

    record RollbackTo() implements ModelOp {}

    enum OnConflict {
        ABORT,
        IGNORE,
        REPLACE,
        UPSERT
    }

    /** Key of a row, compared by its content. */
    record RowKey(List<Object> values) {

        byte[] packed() {
            return PackedKey.pack(values);
        }

        @Override
        public String toString() {
            return SiteState.row(values);
        }
    }

    /** Selects rows by their key or by the value of a column; without both, all rows. */
    record Where(
            @Nullable RowKey key,
            @Nullable String column,
            @Nullable Object value) {}

    /** The statement with its parameters. */
    record Prepared(String sql, List<@Nullable Object> parameters) {}

    /** Returns an operation as SQL for the present tables. */
    static Prepared sql(ModelOp op, Function<String, ModelTable> tables) {
        List<@Nullable Object> parameters = new ArrayList<>();
        String sql;
        if (op instanceof Insert insert) {
            sql = insertSql(insert, tables.apply(insert.table()), parameters);
        } else if (op instanceof Update update) {
            sql = "UPDATE " + SqlNames.quote(update.table()) + " SET " + set(update.set(), parameters)
                    + where(update.where(), tables.apply(update.table()), parameters);
        } else if (op instanceof Delete delete) {
            sql = "DELETE FROM " + SqlNames.quote(delete.table())
                    + where(delete.where(), tables.apply(delete.table()), parameters);
        } else if (op instanceof Move move) {
            sql = moveSql(move, tables.apply(move.table()), parameters);
        } else {
            sql = op instanceof Savepoint ? "SAVEPOINT s" : "ROLLBACK TO s";
        }
        return new Prepared(sql, parameters);
    }

    private static String moveSql(Move move, ModelTable table, List<@Nullable Object> parameters) {
        String keys = Sql.list(table.keyNames(), column -> SqlNames.quote(column) + " = ?");
        parameters.addAll(move.to().values());
        String set = move.set().of().isEmpty() ? "" : ", " + set(move.set(), parameters);
        return "UPDATE " + (move.replace() ? "OR REPLACE " : "") + SqlNames.quote(move.table()) + " SET " + keys + set
                + where(new Where(move.from(), null, null), table, parameters);
    }

    private static String insertSql(Insert insert, ModelTable table, List<@Nullable Object> parameters) {
        List<String> columns = new ArrayList<>(table.keyNames());
        columns.addAll(insert.rows().get(0).of().keySet());
        List<String> rows = new ArrayList<>();
        for (int i = 0; i < insert.keys().size(); i++) {
            parameters.addAll(insert.keys().get(i).values());
            parameters.addAll(insert.rows().get(i).of().values());
            rows.add("(" + Sql.placeholders(columns.size()) + ")");
        }
        String verb =
                switch (insert.onConflict()) {
                    case IGNORE -> "INSERT OR IGNORE";
                    case REPLACE -> "INSERT OR REPLACE";
                    case ABORT, UPSERT -> "INSERT";
                };
        String sql = verb + " INTO " + SqlNames.quote(table.name()) + " (" + Sql.names(columns) + ") VALUES "
                + String.join(", ", rows);
        return insert.onConflict() == OnConflict.UPSERT
                ? sql + " ON CONFLICT (" + Sql.names(table.keyNames()) + ") DO "
                        + (insert.upsert().of().isEmpty()
                                ? "NOTHING"
                                : "UPDATE SET " + set(insert.upsert(), parameters))
                : sql;
    }

    private static String set(Values values, List<@Nullable Object> parameters) {
        parameters.addAll(values.of().values());
        return Sql.list(List.copyOf(values.of().keySet()), column -> SqlNames.quote(column) + " = ?");
    }

    private static String where(Where where, ModelTable table, List<@Nullable Object> parameters) {
        if (where.key() != null) {
            parameters.addAll(where.key().values());
            return " WHERE " + Sql.equalTo(table.keyNames());
        }
        if (where.column() == null) {
            return "";
        }
        parameters.add(where.value());
        return " WHERE " + SqlNames.quote(where.column()) + " IS ?";
    }
}
