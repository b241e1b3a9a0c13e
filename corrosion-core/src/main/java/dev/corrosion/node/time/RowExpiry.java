package dev.corrosion.node.time;

import dev.corrosion.ActorId;
import dev.corrosion.Row;
import dev.corrosion.SyncState;
import dev.corrosion.internal.QueuedLog;
import dev.corrosion.ledger.RangeSet;
import dev.corrosion.node.antientropy.AntiEntropy;
import dev.corrosion.node.replication.LocalWriter;
import dev.corrosion.node.runtime.ActiveWarnings;
import dev.corrosion.node.runtime.NodeContext;
import dev.corrosion.node.runtime.RateLimitedLog;
import dev.corrosion.node.time.ClockSkew.Offset;
import dev.corrosion.node.time.ExpiringTable.Survey;
import dev.corrosion.protocol.membership.MemberRecord;
import dev.corrosion.store.DeadlineException;
import dev.corrosion.sync.VersionSets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Deletes expired rows. A delete beats a concurrent renewal, so a node deletes only while it is current, and after it has checked with other members that it
 * lacks no write and that its clock is right.
 *
 * <p>There is no election. A node takes over when the oldest expired row of a table has stayed the same for its delay, which
 * grows with its rank among the members. It then keeps the work by deleting sooner than any other, until it sees that another
 * node was faster. On the event loop, unless stated otherwise.
 */
public final class RowExpiry {

    /** Time for a renewal to arrive from members that are not asked. */
    private static final Duration GRACE = Duration.ofSeconds(5);

    /** Longest delay of the node that has the work. Others wait twice as long, and as much again whenever their rank doubles. */
    private static final Duration DELAY = Duration.ofSeconds(4);

    private static final Duration TICK = Duration.ofSeconds(1);

    /** Time in which the members must answer. */
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    /** Time for which a check holds, however many rows there are. */
    private static final Duration MAX_ROUND = Duration.ofSeconds(10);

    /** Time from which an obstacle is reported. */
    private static final Duration PATIENCE = Duration.ofMinutes(1);

    private static final int ASKED_MEMBERS = 3;

    private static final QueuedLog log = new QueuedLog(RowExpiry.class);

    /** The oldest expired row of a table, and since when it has been that. */
    private record Waiting(Row row, long since) {}

    private record InvalidValues(String table) {}

    private record FailedRows(String table) {}

    /** Why this node must not delete now. */
    private static final class Obstacle extends RuntimeException {

        Obstacle(String reason) {
            super(reason, null, false, false);
        }
    }

    private final NodeContext context;
    private final ClockSkew clocks;
    private final AntiEntropy antiEntropy;
    private final LocalWriter writer;
    private final Executor readers;
    private final ActiveWarnings warnings;
    private final Map<String, Waiting> waiting = new HashMap<>();
    private final Map<ExpiringTable, ExpiryPace> paces = new HashMap<>();

    /** Tables whose last oldest row this node has deleted, and those in which it has deleted since the last survey. */
    private final Set<String> responsible = new HashSet<>();

    private final Set<String> deletedHere = new HashSet<>();
    private List<ExpiringTable> tables = List.of();

    /** Null until a table needs expiry. */
    private @Nullable Random random;

    public RowExpiry(
            NodeContext context, ClockSkew clocks, AntiEntropy antiEntropy, LocalWriter writer, Executor readers) {
        this.context = context;
        this.clocks = clocks;
        this.antiEntropy = antiEntropy;
        this.writer = writer;
        this.readers = readers;
        this.warnings = new ActiveWarnings(new RateLimitedLog(log, RateLimitedLog.MAX_WARNINGS, context.loop()::now));
    }

    /** Begins to look for expired rows if the schema needs it. Any thread, at the start and after each migration. */
    public void schemaChanged() {
        if (!declared().isEmpty()) {
            context.loop().execute(() -> {
                if (random == null) {
                    random = context.host().newRandom();
                    context.loop().schedule(TICK, this::tick);
                }
            });
        }
    }

    private List<ExpiringTable> declared() {
        return context.replica().tables().stream()
                .flatMap(table -> ExpiringTable.of(table).stream())
                .toList();
    }

    @SuppressWarnings("FutureReturnValueIgnored") // both outcomes continue
    private void tick() {
        List<ExpiringTable> now = declared();
        tables.stream()
                .filter(table -> !now.contains(table))
                .forEach(table -> note(new Survey(table, List.of(), false, false)));
        tables = now;
        paces.keySet().retainAll(now);
        List<Integer> sizes =
                now.stream().map(table -> pace(table).surveySize()).toList();
        long before = cutoff();
        CompletableFuture.completedFuture(now)
                .thenApplyAsync(all -> survey(all, sizes, before), readers)
                .thenComposeAsync(
                        surveys -> expire(surveys, before).thenApply(done -> pauseAfter(surveys)),
                        context.loop()::execute)
                .whenComplete((pause, failure) -> {
                    if (failure != null) {
                        log.debug("Failed to look for expired rows: {}", failure.toString());
                    }
                    context.loop().scheduleTick(failure == null ? pause : TICK, this::tick);
                });
    }

    /** A row that expires after a survey may be deleted only {@link #GRACE} later, so an idle node need not look sooner. */
    private static Duration pauseAfter(List<Survey> surveys) {
        return surveys.stream().anyMatch(Survey::hasDueRows) ? TICK : GRACE;
    }

    /** Returns the second before which rows may be deleted. */
    private long cutoff() {
        return context.clock().instant().minus(GRACE).getEpochSecond();
    }

    private ExpiryPace pace(ExpiringTable table) {
        return paces.computeIfAbsent(
                table, added -> new ExpiryPace(context.options().writeTimeout()));
    }

    private List<Survey> survey(List<ExpiringTable> all, List<Integer> sizes, long before) {
        List<Survey> surveys = new ArrayList<>();
        for (ExpiringTable table : all) {
            int size = sizes.get(surveys.size());
            surveys.add(context.database()
                    .read(connection -> table.survey(connection, before, before + GRACE.toSeconds(), size)));
        }
        return surveys;
    }

    private CompletableFuture<Void> expire(List<Survey> surveys, long before) {
        surveys.forEach(this::note);
        if (waiting.isEmpty()) {
            return CompletableFuture.completedFuture(null);
        }
        List<MemberRecord> present = clocks.present();
        long rank = present.stream()
                .filter(member -> member.id().compareTo(context.self()) < 0)
                .count();
        double takeOver = DELAY.toNanos() * (2 + Math.log1p((double) rank) / Math.log(2));
        double goOn = DELAY.toNanos()
                * Objects.requireNonNull(random).nextDouble(0.5, 1); // decides between two that have the work
        List<ExpiringTable> due = tables.stream()
                .filter(table -> waited(table) >= (responsible.contains(table.name()) ? goOn : takeOver))
                .filter(table -> pace(table).size(context.loop().now()) > 0)
                .toList();
        if (due.isEmpty()) {
            return CompletableFuture.completedFuture(null);
        }
        CompletableFuture<Void> checked = check(clocks.neighbours());
        return CompletableFuture.allOf(due.stream()
                .map(table -> checked.thenCompose(
                                safe -> delete(table, before, context.loop().now()))
                        .whenCompleteAsync((done, failure) -> report(table, failure), context.loop()::execute))
                .toArray(CompletableFuture<?>[]::new));
    }

    private void note(Survey survey) {
        String table = survey.table().name();
        ExpiryPace pace = pace(survey.table());
        pace.surveyed(survey.first().stream().map(ExpiringTable::idOf).toList());
        reportFailedRows(survey.table());
        Set<String> leftOut = pace.leftOut(context.loop().now());
        Row oldest = survey.first().stream()
                .filter(row -> !leftOut.contains(ExpiringTable.idOf(row)))
                .findFirst()
                .orElse(null);
        Waiting known = waiting.get(table);
        if (known != null && !known.row().equals(oldest)) {
            waiting.remove(table);
            warnings.end(table);
            if (deletedHere.remove(table)) {
                responsible.add(table);
            } else {
                responsible.remove(table);
            }
        }
        if (oldest != null) {
            waiting.putIfAbsent(table, new Waiting(oldest, context.loop().now()));
        }
        if (survey.invalid()) {
            warnings.begin(
                    new InvalidValues(table),
                    "some rows of the table " + table + " never expire, because their expires-at column holds no time."
                            + " Write an ISO time, seconds or milliseconds since 1970, or NULL for never");
        } else {
            warnings.end(new InvalidValues(table));
        }
    }

    /** Returns the nanoseconds for which no node has deleted the oldest expired row. */
    private long waited(ExpiringTable table) {
        Waiting known = waiting.get(table.name());
        return known == null ? 0 : context.loop().now() - known.since();
    }

    /** Completes on the event loop when this node has all that some members have now. Fails if it must not delete. */
    private CompletableFuture<Void> check(List<MemberRecord> present) {
        SyncState state = antiEntropy.progress().state();
        if (!state.isCurrent()) {
            return CompletableFuture.failedFuture(new Obstacle(state.reason()));
        }
        if (present.isEmpty()) {
            return CompletableFuture.completedFuture(clocks.ofFormerMembers()).thenAccept(RowExpiry::requireRightClock);
        }
        List<MemberRecord> asked = new ArrayList<>(present);
        Collections.shuffle(asked, Objects.requireNonNull(random));
        List<CompletableFuture<Optional<Offset>>> offsets = new ArrayList<>();
        List<CompletableFuture<?>> answers = new ArrayList<>();
        for (MemberRecord member : asked.subList(0, Math.min(ASKED_MEMBERS, asked.size()))) {
            offsets.add(clocks.measure(member));
            answers.add(catchUp(member));
        }
        answers.addAll(offsets);
        CompletableFuture<Void> answered = CompletableFuture.allOf(answers.toArray(CompletableFuture<?>[]::new));
        context.loop().schedule(TIMEOUT, () -> answered.completeExceptionally(new Obstacle("members do not answer")));
        return answered.thenRunAsync(
                () -> {
                    List<Offset> told = offsets.stream()
                            .flatMap(offset -> offset.join().stream())
                            .toList();
                    if (told.isEmpty()) {
                        throw new Obstacle("members do not answer");
                    }
                    requireRightClock(told);
                },
                context.loop()::execute);
    }

    /** Completes if the versions that a member has now are here after a short while. */
    private CompletableFuture<Void> catchUp(MemberRecord member) {
        return antiEntropy.lacking(member).thenCompose(lacking -> {
            CompletableFuture<Map<ActorId, RangeSet>> later = new CompletableFuture<>();
            context.loop().schedule(lacking.isEmpty() ? Duration.ZERO : TICK, () -> later.complete(lacking));
            return later.thenAccept(wanted -> {
                if (!VersionSets.missing(wanted, context.ledger()::of).isEmpty()) {
                    throw new Obstacle("this node lacks transactions that " + member.name() + " has");
                }
            });
        });
    }

    private static void requireRightClock(List<Offset> offsets) {
        if (2 * (offsets.stream().filter(Offset::agrees).count() + 1) <= offsets.size() + 1) {
            throw new Obstacle("the clock of this node differs from those of other members: check the clocks");
        }
    }

    /** Deletes batch after batch. The clock may have been corrected, or the schema changed, since the round began. */
    private CompletableFuture<Void> delete(ExpiringTable table, long before, long begun) {
        long now = context.loop().now();
        ExpiryPace pace = pace(table);
        int size = pace.size(now);
        if (size == 0
                || now - begun > MAX_ROUND.toNanos()
                || !antiEntropy.progress().state().isCurrent()
                || !declared().contains(table)) {
            return CompletableFuture.completedFuture(null);
        }
        ExpiryBatch batch =
                new ExpiryBatch(context, writer, table, Math.min(before, cutoff()), pace.leftOut(now), size);
        return writer.maintain(batch, context.options().writeTimeout())
                .handleAsync((result, failure) -> ended(table, batch, failure), context.loop()::execute)
                .thenComposeAsync(
                        more -> more ? delete(table, before, begun) : CompletableFuture.completedFuture(null),
                        context.loop()::execute);
    }

    /** Returns whether another batch should follow. Throws a failure that has nothing to do with the rows. */
    private boolean ended(ExpiringTable table, ExpiryBatch batch, @Nullable Throwable failure) {
        ExpiryPace pace = pace(table);
        List<String> ids = batch.ids();
        if (failure == null) {
            pace.committed(ids, batch.changed(), batch.took());
            context.counters().rowsExpired.add(batch.deleted());
            if (batch.deleted() > 0) {
                deletedHere.add(table.name());
            }
            return batch.isFull() && batch.deleted() > 0; // a trigger may keep rows
        }
        Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
        if (!batch.hasFailed() || ids.isEmpty()) {
            throw new CompletionException(cause);
        }
        if (ids.size() > 1) {
            pace.split();
        } else {
            // The key may be secret, like that of a session.
            String reason = cause instanceof DeadlineException
                    ? "one row with its children and triggers takes longer than the write timeout. Delete its children in"
                            + " parts and then the row, or raise corrosion.store.write-timeout"
                    : String.valueOf(cause == null ? failure : cause.getMessage());
            pace.failed(ids.get(0), reason, batch.took(), context.loop().now());
            reportFailedRows(table);
        }
        return true;
    }

    private void reportFailedRows(ExpiringTable table) {
        FailedRows key = new FailedRows(table.name());
        pace(table)
                .obstacle()
                .ifPresentOrElse(
                        reason -> warnings.begin(
                                key, "some expired rows of the table " + table.name() + " are not deleted: " + reason),
                        () -> warnings.end(key));
    }

    private void report(ExpiringTable table, @Nullable Throwable failure) {
        Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
        if (cause != null && waited(table) >= PATIENCE.toNanos()) {
            warnings.begin(
                    table.name(),
                    "expired rows of the table " + table.name() + " are not deleted: " + cause.getMessage());
        }
    }

    /** Any thread. */
    public List<String> warnings() {
        return warnings.all();
    }
}
