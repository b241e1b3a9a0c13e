package dev.corrosion.crdt.replica;

import dev.corrosion.crdt.Sql;
import dev.corrosion.store.sqlite.PreparedStatements;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Rows in tables in memory, from which single statements write all of them. Such a statement reads the rows in the order of their keys, so it
 * visits each page of an index once, however random the keys are.
 *
 * <p>The columns are {@code position}, the key as in {@link ClockTables}, and the {@link #field fields}. The tables are shared, so one
 * instance may be in use at a time, within a transaction.
 */
final class StagedRows {

    /** Not the schema {@code temp}: if its file has no room for a rollback, the connection can begin no transaction. */
    private static final String SCHEMA = InternalTables.PREFIX + "staging";

    private static final int ROWS_OF_AN_INSERT = 32;

    private final PreparedStatements statements;
    private final String name;
    private final String keys;
    private final int width;
    private final String insert;
    private final String insertMany;
    private final List<@Nullable Object> unwritten = new ArrayList<>();
    private int size;

    StagedRows(PreparedStatements statements, ClockTables clock, int fields) throws SQLException {
        int keyParts = clock.table().key().size();
        this.statements = statements;
        this.name = SCHEMA + "." + InternalTables.PREFIX + "staged_" + keyParts + "_" + fields;
        this.keys = clock.keys();
        this.width = keyParts + fields;
        String row = "(NULL, " + Sql.placeholders(width) + ")";
        this.insert = "INSERT OR FAIL INTO " + name + " VALUES " + row;
        this.insertMany = insert + (", " + row).repeat(ROWS_OF_AN_INSERT - 1);
        if (!statements.exists("SELECT 1 FROM pragma_database_list WHERE name = ?", SCHEMA)) {
            attach(statements);
        }
        statements.update(
                "CREATE TABLE IF NOT EXISTS " + name + " (position INTEGER PRIMARY KEY, " + columns(fields) + ")");
        statements.update("CREATE TABLE IF NOT EXISTS " + byKey() + " (" + columns(fields) + ", position, PRIMARY KEY ("
                + keys + ")) WITHOUT ROWID");
    }

    private static void attach(PreparedStatements statements) throws SQLException {
        statements.update("ATTACH ':memory:' AS " + SCHEMA);
        statements.number("PRAGMA " + SCHEMA + ".secure_delete = OFF"); // it has no file
        Long ofFile = statements.number("PRAGMA main.auto_vacuum");
        try {
            statements.update("PRAGMA " + SCHEMA + ".auto_vacuum = FULL"); // each COMMIT frees the memory
        } finally {
            // A VACUUM gives the file the mode that was set last, for whichever schema.
            statements.update("PRAGMA main.auto_vacuum = " + ofFile);
        }
    }

    static String field(int index) {
        return "f" + index;
    }

    private String columns(int fields) {
        return IntStream.range(0, fields).mapToObj(i -> ", " + field(i)).collect(Collectors.joining("", keys, ""));
    }

    /** Returns the table with the rows as they were added. Positions count from 1. */
    String byPosition() {
        return name;
    }

    /** Returns the table that {@link #sort} fills. */
    String byKey() {
        return name + "_sorted";
    }

    int size() {
        return size;
    }

    void add(List<? extends @Nullable Object> key, List<? extends @Nullable Object> fields) throws SQLException {
        unwritten.addAll(key);
        unwritten.addAll(fields);
        if (++size % ROWS_OF_AN_INSERT == 0) {
            statements.bound(insertMany, unwritten).executeUpdate();
            unwritten.clear();
        }
    }

    /** Ends the adding, and copies the keys with the first fields. Returns false if a key occurs twice. */
    boolean sort(int fields) throws SQLException {
        for (int from = 0; from < unwritten.size(); from += width) {
            statements.bound(insert, unwritten.subList(from, from + width)).executeUpdate();
        }
        String copied = columns(fields) + ", position";
        return size
                == statements.update("INSERT OR IGNORE INTO " + byKey() + " (" + copied + ") SELECT " + copied
                        + " FROM " + name + " ORDER BY " + keys);
    }

    void clear() throws SQLException {
        statements.update("DELETE FROM " + byPosition());
        statements.update("DELETE FROM " + byKey());
        statements.get(insertMany).clearParameters();
    }
}
