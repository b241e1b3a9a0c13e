package dev.corrosion.node.verify;

import dev.corrosion.ActorId;
import dev.corrosion.crdt.ReplicatedTable;
import dev.corrosion.crdt.RowKey;
import dev.corrosion.crdt.RowState;
import dev.corrosion.crdt.compare.ComparedTable;
import dev.corrosion.crdt.compare.RowReader;
import dev.corrosion.internal.QueuedLog;
import dev.corrosion.ledger.ActorVersions;
import dev.corrosion.node.runtime.NodeContext;
import dev.corrosion.node.runtime.RateLimitedLog;
import dev.corrosion.node.runtime.RateLimiter;
import dev.corrosion.node.runtime.SingleReplyExchange;
import dev.corrosion.node.security.WriteGuard;
import dev.corrosion.node.tombstones.HorizonFingerprint;
import dev.corrosion.protocol.ProtocolException;
import dev.corrosion.protocol.membership.MemberRecord;
import dev.corrosion.protocol.message.Message;
import dev.corrosion.protocol.sync.TableScope;
import dev.corrosion.protocol.sync.VerifyFound;
import dev.corrosion.protocol.sync.VerifyMessage;
import dev.corrosion.protocol.sync.VerifyRanges;
import dev.corrosion.protocol.sync.VerifyRepair;
import dev.corrosion.protocol.sync.VerifyRows;
import dev.corrosion.protocol.sync.VerifyStates;
import dev.corrosion.transport.Peer;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Compares all tables with those of one peer and repairs diverged rows. Each step reads a bounded number of rows in its
 * own snapshot and asks the peer about them; the next step starts with the reply, when the rate limit allows. No thread
 * is occupied in between.
 */
final class VerifyRound {

    private static final QueuedLog log = new QueuedLog(VerifyRound.class);

    /** Rows read by one step. */
    static final int MAX_ROWS = 4096;

    /** Bytes read by one step; a single row may have more. */
    static final long MAX_BYTES = 1 << 20;

    private static final Duration READ_TIMEOUT = Duration.ofSeconds(30);

    /** Shorter pauses cost more than they save: a later step waits longer instead. */
    private static final Duration SHORTEST_PAUSE = Duration.ofMillis(5);

    /** Dependencies of a round. */
    record Parts(
            NodeContext context,
            Executor executor,
            Supplier<HorizonFingerprint> horizon,
            RateLimiter pace,
            WriteGuard guard) {}

    private final Parts parts;
    private final RateLimitedLog warnings;
    private final MemberRecord peer;
    private final Duration pause;
    private final Consumer<String> touched;
    private final List<TableProgress> tables;
    private final RangeReconciliation walk;
    private final DifferingRows rows = new DifferingRows();
    private final CompletableFuture<List<TableProgress>> done = new CompletableFuture<>();

    /** Rows of this node, read in one snapshot. */
    private record Own(TableScope scope, Map<ActorId, ActorVersions> holds, List<RowState> rows) {}

    /**
     * Creates a round with one peer.
     *
     * @param pause time between two reads of a row, enough for versions in transit
     * @param touched receives the tables that were changed here
     */
    VerifyRound(Parts parts, MemberRecord peer, Duration pause, Consumer<String> touched) {
        this.parts = parts;
        this.warnings = new RateLimitedLog(
                log, RateLimitedLog.MAX_WARNINGS, parts.context().loop()::now);
        this.peer = peer;
        this.pause = pause;
        this.touched = touched;
        this.tables = parts.context().replica().tables().stream()
                .map(ReplicatedTable::name)
                .sorted()
                .map(TableProgress::new)
                .toList();
        this.walk = new RangeReconciliation(tables, rows::add);
    }

    /** Runs the round once. Completes with the result of each table, or fails with the cause of its interruption. */
    CompletableFuture<List<TableProgress>> run() {
        goOn(Duration.ZERO);
        return done;
    }

    /** Returns the results so far. Only after the round has ended. */
    List<TableProgress> tables() {
        return tables;
    }

    private void goOn(Duration after) {
        if (after.compareTo(SHORTEST_PAUSE) < 0) {
            execute(this::step);
        } else {
            parts.context().loop().schedule(after, () -> execute(this::step));
        }
    }

    private void execute(Runnable task) {
        try {
            parts.executor().execute(() -> {
                try {
                    task.run();
                } catch (RuntimeException | Error e) { // in any case the next round must not wait for this one
                    done.completeExceptionally(e);
                }
            });
        } catch (RejectedExecutionException e) {
            done.completeExceptionally(e);
        }
    }

    private void step() {
        if (rows.isFull()) {
            walk.stop();
        }
        if (rows.isReady()) {
            look(rows.take());
        } else if (!walk.isDone()) {
            compare();
        } else if (rows.isWaiting()) {
            rows.resume();
            goOn(pause);
        } else {
            done.complete(tables);
        }
    }

    private void compare() {
        HorizonFingerprint horizon = parts.horizon().get();
        List<VerifyRanges.Range> ranges =
                parts.context().database().read(connection -> walk.next(connection, horizon.horizon()), READ_TIMEOUT);
        Duration wait = parts.pace().sent(walk.bytes(), parts.context().loop().now());
        if (ranges.isEmpty()) {
            goOn(wait);
            return;
        }
        ask(horizon, new VerifyRanges(horizon.fingerprint(), ranges), VerifyFound.class, (from, found) -> {
            walk.answered(found.answers());
            goOn(wait);
        });
    }

    private void look(List<DifferingRows.Row> batch) {
        HorizonFingerprint horizon = parts.horizon().get();
        TableProgress table = batch.get(0).table();
        Own own = read(table, batch);
        List<RowKey> keys = own.rows().stream().map(RowState::key).toList();
        ask(horizon, new VerifyRows(horizon.fingerprint(), own.scope(), keys), VerifyStates.class, (from, theirs) -> {
            int answered = answered(keys, theirs);
            rows.giveBack(batch.subList(answered, batch.size()));
            DifferingRows.Outcome outcome = rows.look(
                    batch.subList(0, answered),
                    own.holds(),
                    own.rows(),
                    theirs.holds(),
                    theirs.rows(),
                    horizon.horizon());
            Runnable report = () -> repair(horizon, table, own, outcome.diverged());
            // This node takes the tombstones that it lacks, so that both nodes treat a late insert alike. That is no
            // fault either.
            VerifyStates deleted = new VerifyStates(theirs.holds(), outcome.deleted());
            Runnable next = deleted.rows().isEmpty()
                    ? report
                    : () -> take(horizon, own.scope(), from, deleted, result -> report.run());
            if (outcome.overwritten().isEmpty()) {
                next.run();
                return;
            }
            // The missing version may be lost for good. If it does come, it wins over what is taken here, so this is no
            // fault to report.
            take(horizon, own.scope(), from, new VerifyStates(theirs.holds(), outcome.overwritten()), result -> {
                table.undecided(result.diverged().size() - result.repaired());
                next.run();
            });
        });
    }

    private Own read(TableProgress table, List<DifferingRows.Row> batch) {
        Map<ActorId, ActorVersions> holds = parts.context().committedVersions();
        return parts.context().database().read(connection -> read(connection, table, batch, holds), READ_TIMEOUT);
    }

    private static Own read(
            Connection connection,
            TableProgress verified,
            List<DifferingRows.Row> batch,
            Map<ActorId, ActorVersions> holds)
            throws SQLException {
        ComparedTable table = ComparedTable.read(connection, verified.name());
        if (table == null) {
            throw new CancellationException("the table " + verified.name() + " was dropped");
        }
        ComparedTable narrowed = VerifyScopes.narrowed(table, verified.columns());
        RowReader reader = new RowReader(connection, narrowed);
        List<RowState> rows = new ArrayList<>();
        long bytes = 0;
        for (DifferingRows.Row row : batch) {
            if (bytes > RowRepairs.MAX_BYTES) {
                break;
            }
            RowState state = reader.row(row.key());
            rows.add(state);
            bytes += state.estimatedBytes();
        }
        return new Own(VerifyScopes.of(narrowed, verified.columns()), holds, rows);
    }

    /** Returns how many of the requested rows are in the reply. */
    private static int answered(List<RowKey> keys, VerifyStates theirs) {
        List<RowKey> answered = theirs.rows().stream().map(RowState::key).toList();
        if (answered.isEmpty() || answered.size() > keys.size() || !answered.equals(keys.subList(0, answered.size()))) {
            throw new ProtocolException("received rows that were not requested");
        }
        return answered.size();
    }

    /** Repairs the rows on the peer first, then here. */
    private void repair(HorizonFingerprint horizon, TableProgress table, Own own, List<DifferingRows.Row> diverged) {
        if (diverged.isEmpty()) {
            goOn(Duration.ZERO);
            return;
        }
        List<RowKey> keys = diverged.stream().map(DifferingRows.Row::key).toList();
        List<RowState> mine =
                own.rows().stream().filter(row -> keys.contains(row.key())).toList();
        VerifyRepair question = new VerifyRepair(horizon.fingerprint(), own.scope(), own.holds(), mine);
        ask(horizon, question, VerifyStates.class, (from, theirs) -> {
            int answered = answered(keys, theirs);
            rows.giveBack(diverged.subList(answered, diverged.size()));
            take(horizon, own.scope(), from, theirs, result -> {
                table.diverged(
                        keys.subList(0, answered), answered - (result.diverged().size() - result.repaired()));
                goOn(Duration.ZERO);
            });
        });
    }

    @SuppressWarnings("FutureReturnValueIgnored") // both outcomes are handled
    private void take(
            HorizonFingerprint horizon,
            TableScope scope,
            Peer from,
            VerifyStates theirs,
            Consumer<RowRepairs.Result> next) {
        boolean admitted = parts.guard().mayWrite(from.credentials(), scope.table());
        RowRepairs repairs = new RowRepairs(
                parts.context().replica().merges(),
                parts.context()::committedVersions,
                parts.horizon(),
                horizon,
                scope,
                theirs.holds(),
                theirs.rows(),
                admitted,
                warnings);
        parts.context().database().maintain(repairs).whenComplete((result, failure) -> {
            if (failure != null) {
                done.completeExceptionally(failure);
                return;
            }
            if (result.touched()) {
                touched.accept(scope.table());
            }
            execute(() -> next.accept(result));
        });
    }

    @SuppressWarnings("FutureReturnValueIgnored") // both outcomes are handled
    private <T extends Message> void ask(
            HorizonFingerprint horizon, VerifyMessage question, Class<T> expected, BiConsumer<Peer, T> answered) {
        if (!parts.horizon().get().fingerprint().equals(horizon.fingerprint())) {
            throw new CancellationException("tombstones were collected meanwhile");
        }
        SingleReplyExchange.ask(
                        parts.context().transport(),
                        peer.address(),
                        question,
                        parts.context().counters().verifyBytes::add)
                .whenComplete((answer, failure) -> {
                    if (failure != null) {
                        done.completeExceptionally(
                                failure instanceof CompletionException ? failure.getCause() : failure);
                    } else if (!expected.isInstance(answer.message())) {
                        done.completeExceptionally(new ProtocolException(
                                "not a reply: " + answer.message().getClass().getSimpleName()));
                    } else {
                        execute(() -> answered.accept(answer.from(), expected.cast(answer.message())));
                    }
                });
    }
}
