package dev.corrosion.node.replication;

import dev.corrosion.ActorId;
import dev.corrosion.jdbc.PriorityChanges;
import dev.corrosion.ledger.Horizon;
import dev.corrosion.node.runtime.Bandwidth;
import dev.corrosion.node.runtime.MemberView;
import dev.corrosion.node.runtime.NodeContext;
import dev.corrosion.node.security.WriteGuard;
import dev.corrosion.protocol.broadcast.VersionPart;
import dev.corrosion.store.sqlite.PreparedStatements;
import dev.corrosion.subscription.Commit;
import dev.corrosion.subscription.Subscriptions;
import dev.corrosion.sync.SyncEvent;
import java.sql.SQLException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Replicates transactions: commits local ones, applies those of other nodes, and broadcasts both. Versions that broadcasts
 * do not bring are left to anti-entropy.
 */
public final class Replication {

    private final NodeContext context;
    private final Subscriptions subscriptions;
    private final PriorityTables priority = new PriorityTables();
    private final Applier applier;
    private final ApplyQueue queue;
    private final Broadcaster broadcaster;
    /** Maximum time by which the writer may delay a read. */
    private static final Duration MAX_READ_DELAY = Duration.ofMillis(10);

    /** A shorter flush hardly leaves time to receive a deletion, confirm it, and learn that its tombstone is collected. */
    private static final Duration STALLED_FLUSH = Duration.ofSeconds(1);

    /** Actors that {@link #unapplied} names. */
    private static final int MAX_UNAPPLIED = 256;

    private final Acknowledgements acknowledgements;
    private final LocalWriter writer;
    private final PriorityChanges priorityChanges;
    private final BooleanSupplier mayPush;
    private final Supplier<Horizon> horizons;
    private @Nullable Consumer<SyncEvent> scheduler;
    private Runnable outdated = () -> {};

    /** Last local version before the latest snapshot, which may have left out some of their changes. */
    private long replacedAfter;

    /**
     * @param admitted whether received versions may be merged; others are requested again
     * @param mayPush whether a local version is broadcast with its changes; otherwise peers fetch them
     */
    public Replication(
            NodeContext context,
            MemberView members,
            Subscriptions subscriptions,
            WriteGuard guard,
            Bandwidth bandwidth,
            Predicate<ReceivedVersions> admitted,
            BooleanSupplier mayPush,
            Supplier<Horizon> horizons) {
        this.mayPush = mayPush;
        this.horizons = horizons;
        this.context = context;
        this.subscriptions = subscriptions;
        this.applier = new Applier(
                context.replica(),
                context.ledger(),
                context.counters(),
                new ApplierListener(),
                admitted,
                priority,
                context.clock());
        applier.holdBack().update(context.database().<HoldBackStatus.Incomplete>read(connection -> {
            try (PreparedStatements statements = new PreparedStatements(connection)) {
                return HoldBackStatus.Incomplete.read(statements);
            }
        }));
        this.queue = new ApplyQueue(
                context.database(),
                applier,
                context.loop(),
                priority,
                new UrgentChanges(context.ledger()::isAwaited, subscriptions::observes));
        this.broadcaster =
                new Broadcaster(context, members, bandwidth.pushed(), queue, guard, admitted, horizons, this::report);
        this.acknowledgements = new Acknowledgements(context, members, this::applyGathered);
        this.writer = new LocalWriter(context, guard, priority, new WriterListener(), this::applyGathered);
        members.addListener(new DisputeWriter(context, guard, version -> publish(version, null)));
        this.priorityChanges = new PassingVersions(context, writer, queue, applier, priority, admitted);
    }

    /**
     * Must be called before the transport delivers the first message.
     *
     * @param scheduler is told on the event loop what is missing or has arrived
     * @param outdated called on any thread if others have versions of this actor that the database lacks
     */
    public void start(Consumer<SyncEvent> scheduler, Runnable outdated) {
        this.outdated = outdated;
        this.scheduler = scheduler;
    }

    @SuppressWarnings("FutureReturnValueIgnored") // the result matters to reads only
    private void applyGathered() {
        queue.applyGathered();
    }

    /**
     * Applies the gathered versions, so that a read sees them. Called by threads of the application; blocks for at most {@link
     * #MAX_READ_DELAY}.
     */
    public void beforeRead() {
        context.host().await(queue.applyGathered(), MAX_READ_DELAY);
    }

    /** See {@link dev.corrosion.internal.PositionSupport#unapplied}. Any thread. */
    public CompletableFuture<Map<ActorId, Long>> unapplied() {
        return broadcaster.inbox().bytes() == 0
                ? CompletableFuture.completedFuture(queuedOrHeard())
                : CompletableFuture.supplyAsync(this::queuedOrHeard, context.loop()::execute);
    }

    /** A version moves from the queue to the ledger, so reading them in that order misses none. */
    private Map<ActorId, Long> queuedOrHeard() {
        Map<ActorId, Long> last = new LinkedHashMap<>();
        BiConsumer<ActorId, Long> add = (actor, version) -> {
            if ((last.size() < MAX_UNAPPLIED || last.containsKey(actor))
                    && !actor.equals(context.self())
                    && !context.ledger().of(actor).contains(version)) {
                last.merge(actor, version, Math::max);
            }
        };
        queue.forLatestVersions(add);
        context.ledger().forEachMissingHead(add);
        return last;
    }

    private void report(SyncEvent event) {
        Objects.requireNonNull(scheduler, "not started").accept(event);
    }

    /**
     * Announces a committed local version once it is on disk: to the replica, which never reuses its number, to the ledger,
     * and to the peers. A version lost in a power failure has therefore been seen by nobody (rule V7).
     *
     * @param part all changes of the version; null if peers must fetch them, for example because they are too large to be pushed
     */
    public void publish(long version, @Nullable VersionPart part) {
        Horizon writtenUnder = horizons.get();
        long writtenAt = context.loop().now();
        long lastOfCommit = context.replica().own().version(); // so the file is written once for all its versions
        context.database().whenDurable(() -> {
            context.replica().own().announced(Math.max(version, lastOfCommit));
            context.ledger().ownCommitted(version);
            // A tombstone that was collected during the flush may have overruled some changes, which a fetch leaves out
            // (G3).
            boolean mayBeOverruled =
                    context.loop().now() - writtenAt > STALLED_FLUSH.toNanos() && !writtenUnder.equals(horizons.get());
            broadcast(version, mayBeOverruled ? null : part);
        });
    }

    private synchronized void broadcast(long version, @Nullable VersionPart part) {
        broadcaster.committed(version, version > replacedAfter ? part : null);
    }

    /** Drops what was kept of the content that a snapshot has replaced. On the writer thread. */
    public synchronized void contentReplaced() throws SQLException {
        replacedAfter = context.replica().own().version();
        applier.contentReplaced();
        broadcaster.contentReplaced();
    }

    public PriorityChanges priorityChanges() {
        return priorityChanges;
    }

    public PriorityTables priority() {
        return priority;
    }

    public Applier applier() {
        return applier;
    }

    public ApplyQueue queue() {
        return queue;
    }

    public Broadcaster broadcaster() {
        return broadcaster;
    }

    public Acknowledgements acknowledgements() {
        return acknowledgements;
    }

    public LocalWriter writer() {
        return writer;
    }

    private final class ApplierListener implements Applier.Listener {

        @Override
        public void committing(Commit commit) {
            subscriptions.committing(commit);
        }

        @Override
        public void applied(Commit commit) {
            subscriptions.committed(commit);
        }

        @Override
        public void versionsMissing(SyncEvent event) {
            context.loop().execute(() -> report(event));
        }

        @Override
        public void databaseOutdated() {
            outdated.run();
        }
    }

    private final class WriterListener implements LocalWriter.Listener {

        @Override
        public void committing(Commit commit) {
            subscriptions.committing(commit);
        }

        @Override
        public boolean observes(String table) {
            return subscriptions.observes(table);
        }

        @Override
        public void committed(long version, Commit commit, @Nullable VersionPart part) {
            subscriptions.committed(commit);
            publish(version, mayPush.getAsBoolean() ? part : null);
        }
    }
}
