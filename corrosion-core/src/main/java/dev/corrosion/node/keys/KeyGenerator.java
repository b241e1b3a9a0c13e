package dev.corrosion.node.keys;

import dev.corrosion.CorrosionException;
import dev.corrosion.crdt.replica.KeyClock;
import dev.corrosion.internal.QueuedLog;
import dev.corrosion.node.runtime.ActiveWarnings;
import dev.corrosion.node.runtime.MemberView;
import dev.corrosion.node.runtime.NodeContext;
import dev.corrosion.node.runtime.RateLimitedLog;
import dev.corrosion.protocol.membership.MemberRecord;
import dev.corrosion.sync.SyncStateMachine.Others;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Makes the keys of new rows from a tick of the {@link KeyClock} and one of the {@link KeySlots}. The slots are confirmed once a
 * member has answered with its view, which names the runs that began while this node was away.
 */
public final class KeyGenerator implements MemberView.Listener {

    /** Time after the start until which the first key waits for the confirmation. */
    private static final Duration PATIENCE = Duration.ofSeconds(1);

    /** Longer than a node takes to compare its view with a member that has just joined. */
    private static final Duration WARN_AFTER = Duration.ofSeconds(5);

    private static final String UNCONFIRMED =
            "this node generates keys with an unconfirmed slot, since no member has answered it since its start."
                    + " A node that has started meanwhile may, very rarely, generate the same keys: check the seed nodes and the network";

    private static final QueuedLog log = new QueuedLog(KeyGenerator.class);

    private final NodeContext context;
    private final MemberView members;
    private final KeyClock clock;
    private final long startedAt;
    private final ActiveWarnings warnings;
    private final CompletableFuture<Void> confirmed = new CompletableFuture<>();

    /** On the event loop. */
    private final KnownRuns runs;

    private volatile KeySlots slots;

    /** Whether a key has been asked for. On the writer thread. */
    private boolean isInUse;

    /** @param remembered the members of the last run, including this node */
    public KeyGenerator(NodeContext context, MemberView members, List<MemberRecord> remembered) {
        this.context = context;
        this.members = members;
        this.clock = context.replica().keys();
        this.startedAt = context.loop().now();
        this.warnings = new ActiveWarnings(new RateLimitedLog(log, RateLimitedLog.MAX_WARNINGS, context.loop()::now));
        this.runs =
                new KnownRuns(KeySlots.run(context.self(), context.startedAt().toEpochMilli()));
        remembered.forEach(runs::saw);
        this.slots = runs.slots(remembered);
    }

    /** Returns a key that is larger than all that this node has made or received. On the writer thread. */
    public long next() {
        if (!isInUse) {
            isInUse = true;
            awaitConfirmation();
        }
        KeySlots allowed = slots;
        for (long tick = clock.next(context.clock().millis()); tick < KeyClock.END; tick++) {
            int slot = allowed.at(tick);
            if (slot != KeySlots.NONE) {
                clock.used(tick);
                return (tick << KeySlots.BITS) | slot;
            }
        }
        throw new CorrosionException("all keys below 2^53 have been generated; give each new row its key");
    }

    private void awaitConfirmation() {
        if (confirmed.isDone()) {
            return;
        }
        context.loop().execute(() -> check(false));
        Duration left = PATIENCE.minusNanos(context.loop().now() - startedAt);
        if (!left.isNegative()) {
            context.host().await(confirmed, left);
        }
    }

    private void check(boolean isLate) {
        if (confirmed.isDone() || !expectsMembers()) {
            confirm();
            return;
        }
        if (isLate) {
            warnings.begin(this, UNCONFIRMED);
        }
        context.loop().schedule(WARN_AFTER, () -> check(true));
    }

    private boolean expectsMembers() {
        Others others = members.seeds().others();
        return others == Others.SEEDS
                || others == Others.HOLDERS
                || members.members().stream().anyMatch(member -> member.isPresent() && !member.isPresentInThisRun());
    }

    private void confirm() {
        confirmed.complete(null);
        warnings.end(this);
    }

    @Override
    public void memberChanged(@Nullable MemberRecord before, MemberRecord after) {
        runs.saw(after);
    }

    @Override
    public void changesReported() {
        slots = runs.slots(members.members());
    }

    @Override
    public void viewReceived() {
        confirm();
    }

    /** Any thread. */
    public List<String> warnings() {
        return warnings.all();
    }
}
