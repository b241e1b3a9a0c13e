package dev.corrosion.subscription.journal;

import dev.corrosion.ActorId;
import dev.corrosion.Row;
import dev.corrosion.Statement;
import dev.corrosion.SubscriptionEvent;
import dev.corrosion.SubscriptionEvent.RowChange;
import dev.corrosion.memory.HeapMeter;
import dev.corrosion.query.ResultRow;
import dev.corrosion.sql.PlainSql;
import dev.corrosion.store.ConnectionSetup;
import dev.corrosion.store.sqlite.PreparedStatements;
import dev.corrosion.store.sqlite.ResultBytes;
import java.nio.ByteBuffer;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Tables of the journal: durable queries, their last delivered rows, and their recent changes. Rows are packed like
 * keys. For the writer thread.
 */
public final class JournalTables implements ConnectionSetup {

    /** Format of the tables. A journal with another format is replaced. */
    private static final int FORMAT = 1;

    private static final String[] CREATE = {
        "CREATE TABLE owner (actor BLOB NOT NULL) STRICT",
        // row_id is the highest that any row has had; complete means that all rows are stored
        "CREATE TABLE query (number INTEGER PRIMARY KEY, identity BLOB NOT NULL UNIQUE, id BLOB NOT NULL,"
                + " sql TEXT NOT NULL, parameters BLOB NOT NULL, parameter_count INTEGER NOT NULL, change_id INTEGER NOT NULL, row_id INTEGER NOT NULL,"
                + " complete INTEGER NOT NULL, used INTEGER NOT NULL) STRICT",
        "CREATE INDEX query_id ON query (id)",
        "CREATE TABLE row (query INTEGER NOT NULL, id INTEGER NOT NULL, value BLOB NOT NULL,"
                + " PRIMARY KEY (query, id)) STRICT, WITHOUT ROWID",
        "CREATE TABLE change (query INTEGER NOT NULL, id INTEGER NOT NULL, type TEXT NOT NULL, row INTEGER NOT NULL,"
                + " value BLOB NOT NULL, old BLOB, actor BLOB, version INTEGER NOT NULL, last INTEGER NOT NULL,"
                + " PRIMARY KEY (query, id)) STRICT, WITHOUT ROWID"
    };

    /** Rows deleted at a time. */
    static final int MAX_REMOVED = 5000;

    private final ActorId owner;
    private final Clock clock;

    /** Queries with an active delivery, which are kept however old they are. */
    final Set<Long> inUse = ConcurrentHashMap.newKeySet();

    private @Nullable PreparedStatements statements;

    /**
     * Last delivered state of a durable query.
     *
     * @param number number in the journal
     * @param id id of the shared query
     * @param changeId id of the last change
     * @param rowId highest id that any row has had
     */
    public record Stored(
            long number, UUID id, long changeId, long rowId, List<ResultRow> rows, List<RowChange> changes) {

        public Stored withRows(UnaryOperator<Row> convert) {
            List<ResultRow> newRows = rows.stream()
                    .map(row -> new ResultRow(row.id(), convert.apply(row.row())))
                    .toList();
            List<RowChange> newChanges = new ArrayList<>(changes.size());
            for (RowChange one : changes) {
                Row old = one.old();
                newChanges.add(new RowChange(
                        one.type(),
                        one.rowId(),
                        convert.apply(one.row()),
                        old == null ? null : convert.apply(old),
                        one.changeId(),
                        one.actor(),
                        one.version(),
                        one.last()));
            }
            return new Stored(number, id, changeId, rowId, newRows, newChanges);
        }
    }

    /**
     * Ready after a connection has been configured.
     *
     * @param owner actor that the journal must belong to
     */
    JournalTables(ActorId owner, Clock clock) {
        this.owner = owner;
        this.clock = clock;
    }

    @Override
    public void configure(Connection connection) throws SQLException {
        PlainSql.execute(connection, "BEGIN IMMEDIATE");
        if (!isOurs(connection)) {
            for (String table : List.of("owner", "query", "row", "change")) {
                PlainSql.execute(connection, "DROP TABLE IF EXISTS " + table);
            }
            PlainSql.execute(connection, List.of(CREATE));
            PlainSql.execute(
                    connection,
                    "INSERT INTO owner VALUES (x'" + owner.value().toString().replace("-", "") + "')");
            PlainSql.execute(connection, "PRAGMA user_version = " + FORMAT);
        }
        // The retention time does not run while the node is stopped. After a crash, any query may have been in use.
        PlainSql.update(connection, "UPDATE query SET used = ? + min(used, 0)", clock.millis());
        PlainSql.execute(connection, "COMMIT");
        statements = new PreparedStatements(connection);
    }

    /** Stores for how long each query has been unused, as a negative time, so that frequent restarts do not keep its rows for good. */
    @Override
    public void closing(Connection connection) {
        try {
            PlainSql.update(
                    connection,
                    "UPDATE query SET used = min(used - ?, 0) WHERE number NOT IN (SELECT value FROM json_each(?))",
                    clock.millis(),
                    inUse.toString());
        } catch (SQLException e) {
            // On a full disk, the times begin again as after a crash. The checkpoint must still follow.
        }
    }

    private boolean isOurs(Connection connection) throws SQLException {
        return PlainSql.number(connection, "PRAGMA user_version") == FORMAT
                && PlainSql.list(connection, "SELECT actor FROM owner", row -> ActorId.of(row.getBytes(1)))
                        .contains(owner);
    }

    private PreparedStatements statements() {
        return Objects.requireNonNull(statements);
    }

    private int update(String sql, @Nullable Object... values) throws SQLException {
        return statements().update(sql, values);
    }

    private long number(String sql, Object... values) throws SQLException {
        return Objects.requireNonNullElse(statements().number(sql, values), 0L);
    }

    /** Returns the number of used bytes. */
    long bytes() throws SQLException {
        return (number("PRAGMA page_count") - number("PRAGMA freelist_count")) * number("PRAGMA page_size");
    }

    /** Adds a query without rows; returns its number. */
    public long add(byte[] identity, UUID id, Statement query, long now) throws SQLException {
        update(
                "INSERT INTO query (identity, id, sql, parameters, parameter_count, change_id, row_id, complete, used)"
                        + " VALUES (?, ?, ?, ?, ?, 0, 0, 0, ?)",
                identity,
                bytes(id),
                query.sql(),
                PackedValues.pack(query.parameters()),
                query.parameters().size(),
                now);
        return number("SELECT last_insert_rowid()");
    }

    /** Gives a stored query another identity and SQL, unless that identity exists. Returns false if the query is in use. */
    public boolean rename(byte[] former, byte[] identity, Statement query) throws SQLException {
        long number = number("SELECT number FROM query WHERE identity = ?", former);
        if (inUse.contains(number)) {
            return false;
        }
        update(
                "UPDATE OR IGNORE query SET identity = ?, sql = ?, parameters = ?, parameter_count = ? WHERE number = ?",
                identity,
                query.sql(),
                PackedValues.pack(query.parameters()),
                query.parameters().size(),
                number);
        return true;
    }

    public void complete(long query, long rowId) throws SQLException {
        update("UPDATE query SET complete = 1, row_id = max(row_id, ?) WHERE number = ?", rowId, query);
    }

    public void used(long query, long now) throws SQLException {
        update("UPDATE query SET used = ? WHERE number = ?", now, query);
    }

    public void addRow(long query, ResultRow row) throws SQLException {
        update("INSERT INTO row VALUES (?, ?, ?)", query, row.id(), pack(row.row()));
    }

    /** Stores changes and applies them to the rows. */
    public void add(long query, List<RowChange> changes) throws SQLException {
        long rowId = 0;
        for (RowChange change : changes) {
            byte[] value = pack(change.row());
            Row old = change.old();
            ActorId actor = change.actor();
            update(
                    "INSERT INTO change VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?)",
                    query,
                    change.changeId(),
                    change.type().name(),
                    change.rowId(),
                    value,
                    old == null ? null : pack(old),
                    actor == null ? null : actor.bytes(),
                    change.version(),
                    change.last() ? 1L : 0L);
            if (change.type() == SubscriptionEvent.Type.DELETE) {
                update("DELETE FROM row WHERE query = ? AND id = ?", query, change.rowId());
            } else {
                update("INSERT OR REPLACE INTO row VALUES (?, ?, ?)", query, change.rowId(), value);
            }
            rowId = Math.max(rowId, change.rowId());
        }
        long changeId = changes.get(changes.size() - 1).changeId();
        update("UPDATE query SET change_id = ?, row_id = max(row_id, ?) WHERE number = ?", changeId, rowId, query);
    }

    /** Deletes changes up to this one. */
    public void trim(long query, long changeId) throws SQLException {
        update("DELETE FROM change WHERE query = ? AND id <= ?", query, changeId);
    }

    /** Returns the stored state of a query, or null. A query whose first rows were not stored completely is deleted. */
    public @Nullable Stored load(byte[] identity, List<String> columns) throws SQLException {
        long part = number("SELECT number FROM query WHERE identity = ? AND NOT complete", identity);
        while (part != 0 && !remove(part, MAX_REMOVED)) {
            // goes on
        }
        try (ResultSet row =
                statements().query("SELECT number, id, change_id, row_id FROM query WHERE identity = ?", identity)) {
            if (!row.next()) {
                return null;
            }
            long number = row.getLong(1);
            return new Stored(
                    number,
                    uuid(row.getBytes(2)),
                    row.getLong(3),
                    row.getLong(4),
                    rows(number, columns),
                    changes(number, columns));
        }
    }

    /** Returns the query with this id, or null. On any connection. */
    static @Nullable Statement find(Connection connection, UUID id) throws SQLException {
        String select = "SELECT sql, parameters, parameter_count FROM query WHERE id = ? AND complete";
        PlainSql.Mapping<Statement> query = row -> Statement.of(
                row.getString(1),
                PackedValues.unpack(row.getBytes(2), row.getInt(3)).toArray());
        List<Statement> found = PlainSql.list(connection, select, query, bytes(id));
        return found.isEmpty() ? null : found.get(0);
    }

    private List<ResultRow> rows(long query, List<String> columns) throws SQLException {
        HeapMeter meter = new HeapMeter();
        PlainSql.Mapping<ResultRow> stored =
                row -> new ResultRow(row.getLong(1), unpack(row.getBytes(2), columns, meter));
        return statements().list("SELECT id, value FROM row WHERE query = ? ORDER BY id", stored, query);
    }

    private List<RowChange> changes(long query, List<String> columns) throws SQLException {
        HeapMeter meter = new HeapMeter();
        String select =
                "SELECT id, type, row, value, old, actor, version, last FROM change WHERE query = ? ORDER BY id";
        PlainSql.Mapping<RowChange> change = row -> {
            byte[] old = row.getBytes(5);
            byte[] actor = row.getBytes(6);
            return new RowChange(
                    SubscriptionEvent.Type.valueOf(row.getString(2)),
                    row.getLong(3),
                    unpack(row.getBytes(4), columns, meter),
                    old == null ? null : unpack(old, columns, meter),
                    row.getLong(1),
                    actor == null ? null : ActorId.of(actor),
                    row.getLong(7),
                    row.getBoolean(8));
        };
        return statements().list(select, change, query);
    }

    /** Deletes up to this many rows of a query; returns whether the query is deleted completely. */
    boolean remove(long query, int rows) throws SQLException {
        update("UPDATE query SET complete = 0 WHERE number = ?", query);
        int removed = 0;
        for (String table : List.of("row", "change")) {
            removed += update(
                    "DELETE FROM " + table + " WHERE query = ?1 AND id IN (SELECT id FROM " + table
                            + " WHERE query = ?1 LIMIT ?2)",
                    query,
                    rows);
        }
        if (removed > 0) {
            return false;
        }
        update("DELETE FROM query WHERE number = ?", query);
        return true;
    }

    /** Returns a query that is not in use, and has no rows or was not used since then; 0 if there is none. */
    long unused(long since) throws SQLException {
        try (ResultSet row =
                statements().query("SELECT number FROM query WHERE used < ? OR NOT complete ORDER BY used", since)) {
            while (row.next()) {
                if (!inUse.contains(row.getLong(1))) {
                    return row.getLong(1);
                }
            }
        }
        return 0;
    }

    private static byte[] pack(Row row) {
        return PackedValues.pack(row.values());
    }

    private static Row unpack(byte[] packed, List<String> columns, HeapMeter meter) {
        Row row = Row.of(columns, PackedValues.unpack(packed, columns.size()).toArray());
        meter.allocated(ResultBytes.of(row));
        return row;
    }

    private static byte[] bytes(UUID id) {
        return ByteBuffer.allocate(16)
                .putLong(id.getMostSignificantBits())
                .putLong(id.getLeastSignificantBits())
                .array();
    }

    private static UUID uuid(byte[] bytes) {
        ByteBuffer in = ByteBuffer.wrap(bytes);
        return new UUID(in.getLong(), in.getLong());
    }
}
