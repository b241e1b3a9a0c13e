package dev.corrosion.node.members;

import dev.corrosion.ActorId;
import dev.corrosion.internal.FailureLog;
import dev.corrosion.internal.MemberQuery;
import dev.corrosion.internal.NodeLog;
import dev.corrosion.node.runtime.EventLoop;
import dev.corrosion.protocol.membership.MemberRecord;
import dev.corrosion.sql.PlainSql;
import dev.corrosion.store.Database;
import dev.corrosion.store.WriteTask;
import dev.corrosion.store.sqlite.Statements;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.DoubleSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Applies membership changes to the {@link MemberRows}, and writes them to the {@link MemberStore}. One transaction is in progress
 * at a time; changes that arrive meanwhile are collected for the next one, one entry per member. A failed transaction is repeated.
 * Event loop only.
 */
public final class MemberStoreWriter {

    private static final NodeLog log = new NodeLog(MemberStoreWriter.class);

    private static final Duration RETRY_DELAY = Duration.ofSeconds(1);

    /** For each step of the health multiplier, a busy node lets the changes of one more round of rumors share a transaction. */
    private static final Duration PAUSE = Duration.ofMillis(100);

    /** Member to be stored; empty if it is to be deleted. */
    private record Entry(
            Optional<MemberRecord> member, @Nullable String software, long since) {}

    private final EventLoop loop;
    private final Database database;
    private final ActorId self;
    private final CompletableFuture<Void> selfWritten = new CompletableFuture<>();
    private final Runnable changed;
    private final MemberRows rows;
    private final DoubleSupplier health;
    private Map<ActorId, Entry> waiting = new LinkedHashMap<>();
    private boolean writing;
    private final FailureLog failures = new FailureLog(log.target());

    /**
     * @param changed called on the writer thread after each commit
     * @param health returns the factor by which this node slows down while it is short of processor time or bandwidth
     */
    public MemberStoreWriter(EventLoop loop, Database database, ActorId self, Runnable changed, DoubleSupplier health) {
        this.health = health;
        this.loop = loop;
        this.database = database;
        this.self = self;
        this.changed = changed;
        this.rows = new MemberRows(
                database.read(connection -> Statements.query(connection, MemberQuery.DETAILS.statement())));
    }

    /** Any thread. */
    MemberRows rows() {
        return rows;
    }

    /** Completes when the first transaction with the row of this node has ended, even if it has failed. Any thread. */
    CompletableFuture<Void> selfWritten() {
        return selfWritten;
    }

    /**
     * @param software version that the member runs; null if unknown
     * @param now time in milliseconds
     */
    void put(MemberRecord member, @Nullable String software, long now) {
        waiting.put(member.id(), new Entry(Optional.of(member), software, rows.put(member, now)));
    }

    void remove(ActorId id) {
        rows.remove(id);
        waiting.put(id, new Entry(Optional.empty(), null, 0));
    }

    /** Writes the collected changes, now or after the transaction in progress. */
    @SuppressWarnings("FutureReturnValueIgnored") // both outcomes are handled
    void flush() {
        rows.publish();
        if (writing || waiting.isEmpty()) {
            return;
        }
        Map<ActorId, Entry> batch = waiting;
        waiting = new LinkedHashMap<>();
        writing = true;
        database.writeInternal(new Store(batch))
                .whenComplete((stored, failure) -> loop.execute(() -> {
                    if (batch.containsKey(self)) {
                        selfWritten.complete(null);
                    }
                    if (failure == null) {
                        failures.succeeded();
                        pause();
                    } else {
                        retry(batch, failure);
                    }
                }));
    }

    /** Writes the collected changes without a pause, because the node is about to close. */
    void flushAtOnce() {
        writeNext();
    }

    private void retry(Map<ActorId, Entry> batch, Throwable failure) {
        failures.failed("Failed to store the list of members; retrying every second: {}", failure.toString());
        batch.forEach(waiting::putIfAbsent);
        loop.schedule(RETRY_DELAY, this::writeNext);
    }

    private void pause() {
        long nanos = (long) (PAUSE.toNanos() * (health.getAsDouble() - 1));
        if (nanos == 0) {
            writeNext();
        } else {
            loop.schedule(Duration.ofNanos(nanos), this::writeNext);
        }
    }

    private void writeNext() {
        writing = false;
        flush();
    }

    private final class Store implements WriteTask<Boolean> {

        private final Map<ActorId, Entry> batch;

        Store(Map<ActorId, Entry> batch) {
            this.batch = batch;
        }

        @Override
        public Boolean run(Connection connection) throws SQLException {
            try (PreparedStatement put = PlainSql.prepare(connection, MemberStore.PUT)) {
                for (Map.Entry<ActorId, Entry> entry : batch.entrySet()) {
                    Optional<MemberRecord> member = entry.getValue().member();
                    if (member.isPresent()) {
                        MemberStore.put(
                                put,
                                member.get(),
                                entry.getValue().software(),
                                entry.getValue().since());
                    } else {
                        MemberStore.remove(connection, entry.getKey());
                    }
                }
            }
            return true;
        }

        @Override
        public void committed(Boolean stored) {
            changed.run();
        }
    }
}
