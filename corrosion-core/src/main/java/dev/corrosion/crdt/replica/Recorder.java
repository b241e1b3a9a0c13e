package dev.corrosion.crdt.replica;

import dev.corrosion.crdt.ChangePage;
import dev.corrosion.crdt.LocalTransaction;
import dev.corrosion.crdt.ReplicatedTable;
import java.sql.SQLException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;

/** Turns the writes of local transactions into versions of the {@link OwnActor}. On the writer thread. */
public final class Recorder {

    private final WriterConnection writer;
    private final ReplicatedTables catalog;
    private final LocalWrites local;
    private final Versions versions;
    private final OwnActor own;
    private final VersionSizes sizes = new VersionSizes();

    Recorder(WriterConnection writer, ReplicatedTables catalog, LocalWrites local, Versions versions, OwnActor own) {
        this.writer = writer;
        this.catalog = catalog;
        this.local = local;
        this.versions = versions;
        this.own = own;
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

    /** Keeps the triggers of the schema from firing until {@link #finish}. The writes are recorded all the same. */
    public void skipTriggers() {
        local.skipTriggers();
    }

    /** Stops recording. The recorded changes become a version with the COMMIT. */
    public LocalTransaction finish() {
        local.end();
        if (!local.recorded()) {
            return new LocalTransaction(0, Set.of());
        }
        versions.used(local.version());
        Set<String> tables = new HashSet<>();
        for (ReplicatedTable table : catalog.current()) {
            if (local.tables().contains(table.id())) {
                tables.add(table.name());
            }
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
        try (VersionCursor cursor = new VersionCursor(touched, own.id(), own.number(), transaction.version(), 0)) {
            ChangePage page = ChangeReader.page(cursor, maxBytes, true);
            if (page.changes().isEmpty()) {
                own.noteVersion();
            }
            sizes.written(local, own.number(), touched, page, maxBytes);
            return page;
        }
    }

    public VersionSizes sizes() {
        return sizes;
    }
}
