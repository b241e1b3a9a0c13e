package dev.corrosion.postgres.server;

import dev.corrosion.internal.OpenTransaction;
import dev.corrosion.internal.Quietly;
import dev.corrosion.internal.access.ApplicationWrites;
import dev.corrosion.internal.access.Caller;
import dev.corrosion.postgres.sql.Plan;
import dev.corrosion.postgres.type.PgException;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Savepoint;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Transaction of a session, with its JDBC connection. As with PostgreSQL's default isolation, READ COMMITTED, each query sees what is
 * committed when it begins. So queries before the first write run on a reader of their own, and only a write or lock takes the node's writer,
 * until the end of the transaction. With a stricter isolation they share a snapshot, and the first write checks {@link SnapshotReads}.
 *
 * <p>Statements outside of BEGIN and COMMIT form an implicit transaction until the client's next Sync. Not thread-safe.
 */
final class Transaction implements AutoCloseable {

    private static final Logger log = LoggerFactory.getLogger(Transaction.class);

    private static final int MAX_SAVEPOINTS = 10_000;

    /** Wait of NOWAIT, since the writer is also busy with other rows and the changes of peers. */
    private static final Duration SHORT_WAIT = Duration.ofMillis(500);

    /** Savepoint of the client. SQLite has it only if the transaction writes. */
    private static final class Mark {
        final String name;
        final Settings.State settings;

        @Nullable Savepoint savepoint;

        Mark(String name, Settings.State settings) {
            this.settings = settings;
            this.name = name;
        }
    }

    private final Backend backend;
    private final Caller caller;
    private final List<Mark> marks = new ArrayList<>();
    private @Nullable Connection connection;

    /** Whether it was begun by BEGIN. */
    private boolean explicit;

    private boolean failed;

    /** Whether the JDBC connection is in a transaction: the writer's, or one that only reads. */
    private boolean held;

    /** Set while a transaction that may still write reads from a snapshot. */
    private @Nullable SnapshotReads reads;

    /** Results of the snapshot or the writer that the client may not have read to their end. */
    private final List<JdbcResult> cursors = new ArrayList<>();

    /** Connection of the snapshot, if it had open results at the first write. */
    private @Nullable Connection cursorConnection;

    /** Whether the snapshot was given up and the writer could not replace it. No savepoint undoes that. */
    private boolean stale;

    private final Settings settings;
    private final Running running;

    Transaction(Backend backend, Caller caller, Settings settings, Running running) {
        this.backend = backend;
        this.caller = caller;
        this.settings = settings;
        this.running = running;
    }

    /** Returns the status for ReadyForQuery. */
    char status() {
        return !explicit ? 'I' : failed ? 'E' : 'T';
    }

    boolean isExplicit() {
        return explicit;
    }

    /** @throws PgException if a statement of this transaction has failed */
    void requireIntact() {
        if (failed) {
            throw new PgException("25P02", "an earlier statement of the transaction has failed: send ROLLBACK");
        }
    }

    /** Returns the connection for a query that is not reported to {@link #ran}. */
    Connection reading() throws SQLException {
        Connection open = querying();
        ranUnknown();
        return open;
    }

    /** Returns the connection for a query; {@link #ran} must follow if it is run. */
    Connection querying() throws SQLException {
        requireFresh();
        Connection open = connection();
        settings.fixTransaction();
        if (!held && settings.isIsolated()) {
            reads = new SnapshotReads(backend.corrosion(), running);
            open.setReadOnly(true);
            open.setAutoCommit(false);
            held = true;
        }
        return open;
    }

    void ran(Plan plan, List<@Nullable Object> parameters, JdbcResult result) {
        if (reads != null && !plan.reads().isEmpty()) {
            reads.add(plan.statement().sql(), parameters);
        }
        if (held && result.isOpen()) {
            cursors.removeIf(cursor -> !cursor.isOpen());
            cursors.add(result);
        }
    }

    private void ranUnknown() {
        if (reads != null) {
            reads.addUnknown();
        }
    }

    private void requireFresh() {
        if (stale) {
            throw new PgException(
                    "40001",
                    "could not serialize access: what the transaction has read may have changed; roll it back and repeat it");
        }
    }

    /** Replaces the snapshot with the writer, unless what was read has changed. */
    private void leaveSnapshot(SnapshotReads seen, Duration wait) throws SQLException {
        String results = seen.resultsOn(connection());
        Connection kept = null;
        if (cursors.stream().anyMatch(Result::isOpen)) {
            kept = connection;
            connection = null;
        }
        release();
        cursorConnection = kept;
        stale = true;
        try {
            stale = !seen.holdOn(writer(wait), results);
        } finally {
            if (stale) {
                release();
                marks.forEach(mark -> mark.savepoint = null);
            }
        }
    }

    private void forgetSnapshot() {
        reads = null;
        cursors.clear();
        Quietly.close(cursorConnection);
        cursorConnection = null;
    }

    private Connection connection() throws SQLException {
        Connection open = connection;
        if (open == null) {
            open = backend.database().getConnection();
            connection = open;
            open.setClientInfo(OpenTransaction.REMOTE_CLIENT, "true");
        }
        return open;
    }

    /** Returns the connection for a write, or for a query that locks rows. */
    Connection writing(boolean nowait) throws SQLException {
        settings.fixTransaction();
        Duration wait = nowait ? SHORT_WAIT : settings.lockTimeout();
        if (settings.isReadOnly()) {
            throw new PgException("25006", "cannot write or lock rows in a read-only transaction");
        }
        if (reads != null) {
            leaveSnapshot(reads, wait);
        }
        requireFresh();
        keepRows();
        return writer(wait);
    }

    private void keepRows() throws SQLException {
        for (JdbcResult cursor : cursors) {
            cursor.keepRows();
        }
    }

    private Connection writer(Duration wait) throws SQLException {
        Connection open = connection();
        if (!held) {
            ApplicationWrites.mark(caller, open);
            open.setAutoCommit(false);
            running.limitWait(wait);
            try {
                if (!wait.isZero()) {
                    open.releaseSavepoint(open.setSavepoint()); // waits for the writer
                }
                for (Mark mark : marks) {
                    mark.savepoint = open.setSavepoint();
                }
                held = true;
            } finally {
                running.limitWait(Duration.ZERO);
                if (!held) {
                    close(); // a later write has to set the savepoints
                }
            }
        }
        return open;
    }

    void begin() {
        explicit = true;
    }

    /** Ends the transaction. Returns false if it was rolled back, because a statement has failed. */
    boolean commit() throws SQLException {
        try {
            if (failed) {
                return false;
            }
            if (held) {
                connection().commit();
            }
            settings.commit();
            return true;
        } finally {
            rollBack();
        }
    }

    /** Ends the transaction without its writes. Does nothing if there is none. */
    void rollBack() {
        release();
        marks.clear();
        explicit = false;
        stale = false;
        failed = false;
        settings.rollBack();
    }

    /** Called when a statement has failed. Nobody waits for the client to notice, unless it can return to a savepoint. */
    void fail() {
        if (!explicit) {
            rollBack();
            return;
        }
        failed = true;
        ranUnknown(); // the error may depend on the data
        if (marks.isEmpty()) {
            release();
        }
    }

    private void release() {
        forgetSnapshot();
        Connection open = connection;
        if (held && open != null) {
            try {
                open.rollback();
                open.setReadOnly(false);
                open.setAutoCommit(true);
            } catch (SQLException e) {
                log.debug("Failed to end a transaction, which closes its connection: {}", e.toString());
                close();
            }
        }
        held = false;
    }

    void savepoint(String name) throws SQLException {
        requireExplicit("SAVEPOINT");
        if (marks.size() == MAX_SAVEPOINTS) {
            throw new PgException("54000", "the transaction has too many savepoints: release them");
        }
        Mark mark = new Mark(name, settings.state());
        if (held) {
            mark.savepoint = connection().setSavepoint();
        }
        marks.add(mark);
    }

    void releaseSavepoint(String name) throws SQLException {
        requireExplicit("RELEASE SAVEPOINT");
        int index = find(name);
        Savepoint savepoint = marks.get(index).savepoint;
        if (savepoint != null) {
            connection().releaseSavepoint(savepoint);
        }
        marks.subList(index, marks.size()).clear();
    }

    void rollBackTo(String name) throws SQLException {
        requireExplicit("ROLLBACK TO SAVEPOINT");
        int index = find(name);
        Savepoint savepoint = marks.get(index).savepoint;
        if (savepoint != null) {
            if (reads == null) {
                keepRows();
            }
            connection().rollback(savepoint);
        }
        settings.restore(marks.get(index).settings);
        marks.subList(index + 1, marks.size()).clear();
        failed = false;
    }

    private void requireExplicit(String what) {
        if (!explicit) {
            throw new PgException("25P01", what + " needs a transaction: send BEGIN first");
        }
    }

    private int find(String name) {
        for (int i = marks.size() - 1; i >= 0; i--) {
            if (marks.get(i).name.equals(name)) {
                return i;
            }
        }
        throw new PgException("3B001", "savepoint \"" + name + "\" does not exist");
    }

    /** Rolls back and closes the connection; the next statement opens another. */
    @Override
    public void close() {
        forgetSnapshot();
        Quietly.close(connection);
        connection = null;
        held = false;
    }
}
