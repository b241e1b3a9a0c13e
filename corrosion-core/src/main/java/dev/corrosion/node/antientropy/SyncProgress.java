package dev.corrosion.node.antientropy;

import dev.corrosion.ActorId;
import dev.corrosion.NodeActivity;
import dev.corrosion.ledger.RangeSet;
import dev.corrosion.node.replication.Applier;
import dev.corrosion.node.runtime.MemberView;
import dev.corrosion.node.runtime.NodeContext;
import dev.corrosion.protocol.SyncPhase;
import dev.corrosion.sync.InitialSync;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs {@link InitialSync} on the event loop, and reports the progress of anti-entropy to any thread. */
public final class SyncProgress {

    private static final Logger log = LoggerFactory.getLogger(SyncProgress.class);

    private static final Duration TICK = Duration.ofMillis(100);

    /** Ticks between comparisons while nothing is being received: a peer may have got the data meanwhile. */
    private static final int COMPARE_TICKS = 5;

    private static final int LOG_TICKS = 100;

    private final NodeContext context;
    private final MemberView members;
    private final Applier applier;
    private final InitialSync sync;
    private final AtomicLong completed = new AtomicLong();
    private final AtomicLong failed = new AtomicLong();
    private volatile @Nullable Instant last;
    private volatile State state;

    /** This and the following fields are confined to the event loop. */
    private @Nullable SyncClient client;

    private boolean marked;
    private boolean clearing;
    private boolean ticking;
    private int ticks;

    private record State(SyncPhase phase, boolean synced, boolean copying, Optional<String> unavailable) {}

    public SyncProgress(NodeContext context, MemberView members, Applier applier, InitialSync.Start start) {
        this.context = context;
        this.members = members;
        this.applier = applier;
        this.marked = start == InitialSync.Start.JOINING;
        boolean hasSeeds = !context.options().cluster().bootstrap().isEmpty();
        this.sync = new InitialSync(
                start,
                hasSeeds ? context.options().waitForSync() : null,
                context.loop().now());
        this.state = decided(Optional.empty(), false);
    }

    /** Begins to follow a client. On the event loop. */
    void start(SyncClient followed) {
        client = followed;
        update();
    }

    /** Records a comparison, with the versions that the peer has and this node lacks. On the event loop. */
    void compared(ActorId peer, SyncPhase phase, Map<ActorId, RangeSet> lacking) {
        last = context.clock().instant();
        if (!sync.isSynced()) {
            sync.compared(peer, phase, lacking);
            update();
        }
        completed.incrementAndGet();
    }

    /** Stops waiting for versions that the write rules have refused. On the event loop. */
    void forbidden(ActorId author, RangeSet versions) {
        sync.received(actor -> actor.equals(author) ? versions : RangeSet.EMPTY);
    }

    void failed() {
        failed.incrementAndGet();
    }

    /** Decides anew, and goes on doing so for as long as time may change the result. On the event loop. */
    void update() {
        if (client == null || state.synced() || clearing) {
            return;
        }
        Optional<String> snapshot = client.snapshotProgress();
        sync.received(actor -> context.ledger().of(actor).applied().plus(applier.rejected(actor)));
        sync.update(
                new InitialSync.Facts(
                        client.present(),
                        members.hasAllSeeds(),
                        members.isRefused(),
                        snapshot.isPresent(),
                        applier.holdBack().expectsRows()),
                context.loop().now());
        if (marked && sync.isAvailable() && sync.phase() != SyncPhase.COPYING) {
            clearMark();
            return;
        }
        publish(decided(snapshot, members.isRefused()));
        if (!ticking
                && !sync.isSynced()
                && (!sync.isAvailable() || !client.present().isEmpty())) {
            ticking = true;
            context.loop().schedule(TICK, this::tick);
        }
    }

    /** Clients wait for this write, too: it follows that of the members, without which no service is callable. */
    @SuppressWarnings("FutureReturnValueIgnored") // a mark that stays only makes the next start wait for a peer
    private void clearMark() {
        marked = false;
        clearing = true;
        context.database().writeInternal(JoiningMark::clear).whenComplete((cleared, failure) -> context.loop()
                .execute(() -> {
                    clearing = false;
                    update();
                }));
    }

    private void tick() {
        ticking = false;
        ticks++;
        update();
        SyncClient asking = Objects.requireNonNull(client);
        if (ticks % COMPARE_TICKS == 0
                && !sync.isAvailable()
                && !sync.isCopying()
                && !asking.present().isEmpty()) {
            List<ActorId> peers = asking.present().stream().sorted().toList();
            asking.lacking(peers.get(ticks / COMPARE_TICKS % peers.size()));
        }
        if (ticks % LOG_TICKS == 0) {
            state.unavailable().ifPresent(reason -> log.info("Clients are refused, because {}", reason));
        }
    }

    private void publish(State next) {
        if (state.unavailable().isPresent() && next.unavailable().isEmpty() && !next.synced()) {
            log.warn(
                    "No member has supplied the data of the cluster in time (seed nodes {}). This node now answers with the"
                            + " data that it has, which is right if it is the first node",
                    context.options().cluster().bootstrap());
        }
        state = next;
    }

    private State decided(Optional<String> snapshot, boolean refused) {
        return new State(
                sync.phase(),
                sync.isSynced(),
                sync.isCopying(),
                sync.isAvailable()
                        ? Optional.empty()
                        : Optional.of("this node is not synced yet: " + snapshot.orElseGet(() -> activity(refused))));
    }

    private String activity(boolean refused) {
        if (sync.isCopying()) {
            return "it is fetching transactions, " + sync.missing() + " are left";
        }
        if (sync.phase() == SyncPhase.COPYING) {
            return "it is waiting for a member to complete its copy. If all members with data are lost for good, restart it";
        }
        return refused
                ? "a seed node refuses it. Compare their corrosion.cluster.id and corrosion.security.*"
                : "it is looking for a member with data at the seed nodes "
                        + context.options().cluster().bootstrap();
    }

    SyncPhase phase() {
        return state.phase();
    }

    /** See {@link dev.corrosion.Corrosion#unavailable}. */
    public Optional<String> unavailable() {
        return state.unavailable();
    }

    public NodeActivity.Sync status() {
        State now = state;
        return new NodeActivity.Sync(
                completed.get(),
                failed.get(),
                Optional.ofNullable(last),
                now.synced(),
                now.copying(),
                now.unavailable());
    }
}
