package dev.corrosion.node.tombstones;

import dev.corrosion.ActorId;
import dev.corrosion.crdt.replica.Tombstones.Epoch;
import dev.corrosion.internal.QueuedLog;
import dev.corrosion.node.runtime.MemberView;
import dev.corrosion.node.runtime.NodeContext;
import dev.corrosion.protocol.membership.MemberRecord;
import dev.corrosion.store.WriteTask;
import dev.corrosion.store.sqlite.DatabaseClosedException;
import dev.corrosion.store.sqlite.SqlErrors;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.event.Level;

/** Collects tombstones that all members have received (G1). {@link TombstoneRule} decides. Thread-safe. */
public final class TombstoneCollector {

    private static final QueuedLog log = new QueuedLog(TombstoneCollector.class);

    private static final Duration LONGEST_PAUSE = Duration.ofMinutes(1);
    private static final Duration SHORTEST_PAUSE = Duration.ofMillis(100);

    /** Number of actors up to which none is forgotten: few clusters ever have more. */
    private static final int MAX_ACTORS = 1000;

    private final NodeContext context;
    private final MemberView members;
    private final HorizonAlignment horizons;
    private final TombstoneRule rule;
    private final CoordinatorReports reports;
    private final long startedAt;
    private final AtomicBoolean collecting = new AtomicBoolean();

    public TombstoneCollector(NodeContext context, MemberView members, HorizonAlignment horizons) {
        this.context = context;
        this.members = members;
        this.horizons = horizons;
        this.startedAt = context.loop().now();
        this.rule = horizons.rule();
        this.reports = new CoordinatorReports(context.options().tombstoneRetention());
    }

    /** Must follow the start of the {@link HorizonAlignment}. */
    public void start() {
        context.loop().schedule(pause(), () -> {
            horizons.tick();
            keepFirstEpoch();
            report();
            beginGeneration();
            collect();
            start();
        });
    }

    private void report() {
        otherCoordinator()
                .filter(coordinator -> reports.isDue(
                        coordinator,
                        rule.horizon(),
                        context.ledger().snapshot(),
                        context.loop().now()))
                .ifPresent(due -> context.loop()
                        .schedule(reports.delay(context.host().newRandom()), () -> otherCoordinator()
                                .ifPresent(coordinator -> horizons.listener().compareWith(coordinator.id()))));
    }

    /** Is empty if the cluster is small, or if this node is the coordinator. */
    private Optional<MemberRecord> otherCoordinator() {
        return Optional.ofNullable(members.neighbourhood().coordinator()).flatMap(members::find);
    }

    private Duration pause() {
        Duration quarter = context.options().tombstoneRetention().dividedBy(4);
        Duration shorter = quarter.compareTo(LONGEST_PAUSE) < 0 ? quarter : LONGEST_PAUSE;
        return shorter.compareTo(SHORTEST_PAUSE) > 0 ? shorter : SHORTEST_PAUSE;
    }

    private void keepFirstEpoch() {
        TombstoneEpoch first =
                rule.replaceFirst(context.ledger().snapshot(), context.clock().millis());
        if (first != null) {
            write(connection -> {
                context.replica().tombstones(connection).keep(new Epoch(first.point(), first.startedAt()));
                return true;
            });
        }
    }

    private void beginGeneration() {
        if (context.ledger().snapshot().size() > MAX_ACTORS
                && rule.mayBeginGeneration(horizons.members(), context.clock().millis())) {
            write(horizons.extension(null));
        }
    }

    @SuppressWarnings("FutureReturnValueIgnored") // it is tried again
    private void write(WriteTask<Boolean> task) {
        context.database().writeInternal(task).exceptionally(failure -> {
            log.debug("Failed to store the state of tombstone collection: {}", failure.toString());
            return false;
        });
    }

    /** Starts a collection if the rule allows it and none is running. Returns whether it started. Any thread. */
    public boolean collect() {
        Map<ActorId, Long> point = collectable();
        if (point == null || !collecting.compareAndSet(false, true)) {
            return false;
        }
        run(new TombstoneSweep(point, this::collectable, rule, this::beginEpoch).first());
        return true;
    }

    private @Nullable Map<ActorId, Long> collectable() {
        long now = context.clock().millis();
        MemberPresence awaited = rule.awaited(
                horizons.members(),
                now,
                Duration.ofNanos(context.loop().now() - startedAt).toMillis(),
                TimeUnit.MILLISECONDS.convert(context.options().membership().retention()));
        Map<ActorId, Long> point = rule.collectable(awaited, context.ledger().snapshot(), now);
        return point == null && otherCoordinator().isPresent() ? rule.collectedByOthers(awaited, now) : point;
    }

    private TombstoneEpoch beginEpoch() {
        return rule.begin(context.ledger().snapshot(), context.clock().millis());
    }

    /** Runs one step. The writer is free for others before the next step. */
    @SuppressWarnings("FutureReturnValueIgnored") // both outcomes are handled
    private void run(TombstoneSweep.Step step) {
        context.database()
                .maintain(connection -> step.run(context.replica().tombstones(connection)))
                .whenComplete((done, failure) -> {
                    if (failure == null) {
                        context.counters().tombstonesCollected.add(done.dropped());
                    } else if (!(failure instanceof DatabaseClosedException)) {
                        log.log(
                                SqlErrors.levelOf(failure, Level.WARN),
                                "Failed to collect tombstones; it will be tried again: {}",
                                failure.toString());
                    }
                    TombstoneSweep.Step next = failure == null ? done.next() : null;
                    if (next == null) {
                        collecting.set(false);
                    } else {
                        run(next);
                    }
                });
    }
}
