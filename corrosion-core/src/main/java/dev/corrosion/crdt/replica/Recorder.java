package dev.corrosion.crdt.replica;

import dev.corrosion.crdt.Change;
import dev.corrosion.crdt.ChangePage;
import dev.corrosion.crdt.LocalTransaction;
import dev.corrosion.crdt.PackedKey;
import dev.corrosion.crdt.ReplicatedTable;
import dev.corrosion.crdt.TouchedRow;
import dev.corrosion.crdt.TouchedRow.Kind;
import dev.corrosion.store.sqlite.PreparedStatements;
import java.nio.ByteBuffer;
import java.sql.SQLException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Turns the writes of local transactions into versions of the {@link OwnActor}. On the writer thread. */
public final class Recorder {

    private final WriterConnection writer;
    private final ReplicatedTables catalog;
    private final LocalWrites local;
    private final Versions versions;
    private final OwnActor own;
    private final BrokenSums broken;
    private final VersionSizes sizes = new VersionSizes();

    Recorder(
            WriterConnection writer,
            ReplicatedTables catalog,
            LocalWrites local,
            Versions versions,
            OwnActor own,
            BrokenSums broken) {
        this.writer = writer;
        this.catalog = catalog;
        this.local = local;
        this.versions = versions;
        this.own = own;
        this.broken = broken;
    }

    /**
     * Starts recording: until {@link #finish}, writes to replicated tables become changes of one version. Called inside
     * a transaction.
     *
     * @param ts timestamp of the changes
     */
    public void begin(String ts) throws SQLException {
        local.begin(ts, versions.next());
    }

    /** Starts recording at a time, which decides conflicts only in tables where the latest write wins (rules T1, W1). */
    public void begin(Instant now) throws SQLException {
        local.begin(now, versions.next());
    }

    /** Takes the next version for changes that the caller merges in this actor's name, inside its transaction. */
    public long takeVersion() throws SQLException {
        long version = versions.next();
        versions.used(version);
        own.noteVersion();
        return version;
    }

    /** Keeps the triggers of the schema from firing until {@link #finish}. The writes are recorded all the same. */
    public void skipTriggers() {
        local.skipTriggers();
    }

    public boolean skipsTriggers() {
        return local.skipsTriggers();
    }

    /** Lets the statement fail that takes {@link #changedRows} of the running transaction beyond this number. */
    public void limitChangedRows(long max) {
        local.limitOwnRecords(max);
    }

    /**
     * Returns about how many rows the running transaction has changed, including those of triggers and foreign keys. An updated row
     * may count once for each column.
     */
    public long changedRows() {
        return local.ownRecords();
    }

    /** Returns the version that the running transaction becomes with its COMMIT; 0 while it has recorded nothing. */
    public long pendingVersion() {
        return local.recorded() ? local.version() : 0;
    }

    /** Returns the version that the running transaction becomes if it records something. */
    public long runningVersion() {
        return local.version();
    }

    /** Returns the tables that the running transaction has written. */
    public List<ReplicatedTable> runningTables() {
        return local.tables().stream().map(catalog::get).toList();
    }

    /** Stops recording. The recorded changes become a version with the COMMIT. */
    public LocalTransaction finish() throws SQLException {
        local.end();
        if (catalog.isSuspended()) {
            throw new IllegalStateException("a change of the schema has not ended, so no write was recorded");
        }
        if (!local.recorded()) {
            return new LocalTransaction(0, Set.of());
        }
        versions.used(local.version());
        if (local.hasDeleted()) {
            // Not in the trigger, since an insert may continue the life of the row (W2).
            for (ReplicatedTable table : runningTables()) {
                ParkedChanges.dropEarlierLives(writer.statements(), table, own.number(), local.version());
                Shares.deleteReplaced(writer.statements(), table, own.number(), local.version());
            }
        }
        Set<String> tables = new HashSet<>();
        local.tables().forEach(table -> tables.add(catalog.get(table).name()));
        for (String table : tables) {
            if (local.hasMoved()) {
                broken.refuseMoved(table, own.number(), local.version());
            }
            broken.reviewVersion(table, own.number(), local.version());
        }
        return new LocalTransaction(local.version(), tables);
    }

    /**
     * Returns the first changes of the transaction that {@link #finish} has just ended, inside that transaction. If
     * there are none because everything was undone, the version is noted, since no record shows that it was used.
     *
     * @param maxBytes see {@link ChangeReader#read}
     */
    public ChangePage changes(LocalTransaction transaction, int maxBytes) throws SQLException {
        List<TableChanges> touched = new ArrayList<>();
        for (String table : transaction.tables()) {
            touched.add(Objects.requireNonNull(catalog.writable(writer.statements(), table))
                    .changes());
        }
        PreparedStatements parked = local.hasMoved() || local.hasIncremented() ? writer.statements() : null;
        try (VersionCursor cursor =
                new VersionCursor(touched, parked, own.id(), own.number(), transaction.version(), 0)) {
            if (local.hasIncremented()) {
                cursor.nameInserts(); // an incrementing upsert may leave no other record of its insert
            }
            ChangePage page = ChangeReader.page(cursor, maxBytes, true);
            if (page.changes().isEmpty()) {
                own.noteVersion();
            }
            sizes.written(local, own.number(), touched, page, maxBytes);
            return page;
        }
    }

    /**
     * Passes on the rows of the transaction that {@link #finish} has just ended, inside that transaction. They have
     * their values only if the page has all changes.
     *
     * @param page result of {@link #changes}
     * @param limit number of rows of a table after which the rest may be left out
     */
    public void rows(LocalTransaction transaction, ChangePage page, int limit, Consumer<TouchedRow> consumer)
            throws SQLException {
        // A change of a key also shows in the column versions of the moved row.
        boolean onlyInserts = !local.hasOverwritten()
                && !local.hasMoved()
                && page.last()
                && page.changes().stream().allMatch(change -> change.isSentinel() || change.colVersion() == 1);
        Kind created = onlyInserts ? Kind.INSERTED : Kind.CREATED;
        for (String name : transaction.tables()) {
            UserTable table = Objects.requireNonNull(catalog.writable(writer.statements(), name));
            Map<ByteBuffer, Written> rows = new LinkedHashMap<>();
            if (page.last()) {
                for (Change change : page.changes()) {
                    if (change.table().equals(name) && table.knows(change)) {
                        add(rows, table, change, change.val());
                    }
                }
            } else {
                try (VersionCursor cursor =
                        new VersionCursor(List.of(table.changes()), own.id(), own.number(), transaction.version(), 0)) {
                    long keyBytes = 0;
                    for (Change next = cursor.next(); next != null && rows.size() <= limit; next = cursor.next()) {
                        int known = rows.size();
                        Written row = add(rows, table, next, null);
                        keyBytes += rows.size() > known ? TouchedRow.bytesOf(row.key()) : 0;
                        if (keyBytes > TouchedRow.MAX_KEY_BYTES) {
                            break;
                        }
                    }
                }
            }
            rows.values().forEach(row -> {
                Map<String, @Nullable Object> cells = row.cells();
                // A new row has changes of all its columns; a deleted or restored one has a change of the row itself.
                boolean some = !cells.keySet().remove(Change.SENTINEL)
                        && cells.size() < table.columns().size();
                Kind kind = some ? Kind.UPDATED : created;
                consumer.accept(new TouchedRow(
                        table.clock().table(),
                        row.key(),
                        row.causalLength() % 2 == 0 ? Kind.GONE : kind,
                        cells.keySet(),
                        page.last() ? cells : Map.of(),
                        own.id(),
                        transaction.version()));
            });
        }
    }

    private record Written(List<@Nullable Object> key, long causalLength, Map<String, @Nullable Object> cells) {}

    private static Written add(Map<ByteBuffer, Written> rows, UserTable table, Change change, @Nullable Object value) {
        Written row = rows.computeIfAbsent(
                ByteBuffer.wrap(change.pk()),
                pk -> new Written(PackedKey.unpack(change.pk()), change.cl(), new HashMap<>()));
        row.cells().put(table.names().local(change.cid()), value);
        return row;
    }

    public VersionSizes sizes() {
        return sizes;
    }
}
