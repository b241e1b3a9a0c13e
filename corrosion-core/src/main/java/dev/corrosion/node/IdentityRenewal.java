package dev.corrosion.node;

import dev.corrosion.ActorId;
import dev.corrosion.CorrosionOptions;
import dev.corrosion.crdt.PreviousIdentity;
import dev.corrosion.crdt.replica.OwnActor;
import dev.corrosion.internal.QueuedLog;
import dev.corrosion.ledger.Ledger;
import dev.corrosion.node.antientropy.SyncProgress;
import dev.corrosion.node.members.MemberRuns;
import dev.corrosion.node.members.Membership;
import dev.corrosion.node.replication.LocalWriter;
import dev.corrosion.node.runtime.NodeContext;
import dev.corrosion.node.security.NodeSecurity;
import dev.corrosion.store.WriteTask;
import dev.corrosion.sync.InitialSync;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/**
 * Gives up an actor ID that a copy of the database has used too (rules V8 to V10). Its versions may have another content on other nodes,
 * so the next start records the writes again under a new one. Thread-safe.
 */
final class IdentityRenewal implements MemberRuns.Listener {

    private static final QueuedLog log = new QueuedLog(IdentityRenewal.class);

    private static final Duration RETRY = Duration.ofSeconds(1);

    /** Longer than a restarted node looks for its members before it serves its own copy. */
    private static final Duration CHECK_TIMEOUT = InitialSync.SEARCH_TIMEOUT.multipliedBy(2);

    private static final String CAUSE =
            "another database has run with the same actor id as this one: one is a copy of the"
                    + " other, or this one was restored or lost its last writes in a power failure. ";

    private static final String RENEWAL = "The node takes a new identity when it is opened again";

    private static final String REFUSAL =
            CAUSE + "Writes are refused, because they would not reach all nodes. Restart the"
                    + " application: the node then takes a new identity, passes on its writes and fetches what is missing";

    private final NodeContext context;
    private final OwnActor own;
    private final LocalWriter writer;
    private final Membership members;
    private final SyncProgress progress;
    private final CompletableFuture<Boolean> firstCheck = new CompletableFuture<>();
    private final CompletableFuture<Boolean> prepared = new CompletableFuture<>();
    private volatile boolean givenUp;
    private volatile boolean closedGaps;
    private volatile boolean willReopen;

    /** On the event loop. */
    private boolean checked;

    IdentityRenewal(NodeContext context, LocalWriter writer, Membership members, SyncProgress progress) {
        this.context = context;
        this.own = context.replica().own();
        this.writer = writer;
        this.members = members;
        this.progress = progress;
    }

    /** @param isNew whether the database has never had the data, so that it has nothing to wait for */
    void start(boolean isNew) {
        Runnable keep = () -> firstCheck.complete(false);
        progress.gate().whenEnded(keep);
        if (isNew) {
            keep.run();
        } else if (!firstCheck.isDone()) {
            context.loop().execute(() -> context.loop().schedule(CHECK_TIMEOUT, keep));
        }
    }

    /** See {@link dev.corrosion.internal.NodeInternals#mustReopenFirst}. */
    CompletableFuture<Boolean> mustReopenFirst() {
        return firstCheck;
    }

    boolean isGivenUp() {
        return givenUp;
    }

    /** Returns why writes are refused, if they are. */
    Optional<String> refusal() {
        return givenUp && !willReopen ? Optional.of(REFUSAL) : Optional.empty();
    }

    /** Returns the conflict of a node that accepts writes until it is opened again. */
    Optional<String> conflict() {
        return givenUp && willReopen ? Optional.of(CAUSE + RENEWAL) : Optional.empty();
    }

    /** See {@link dev.corrosion.internal.NodeInternals#supervise}. */
    @SuppressWarnings("FutureReturnValueIgnored") // it does not fail
    synchronized void whenDue(Runnable reopen) {
        if (!isNamed()) {
            willReopen = true;
            writer.stopRefusing(REFUSAL);
            prepared.thenRun(reopen);
        }
    }

    /** Returns whether the configuration depends on this actor ID, so that only an operator may change it. */
    boolean isNamed() {
        CorrosionOptions options = context.options();
        ActorId self = context.self();
        return options.keepIdentity()
                || options.writeRules().stream().anyMatch(rule -> rule.nodes().contains(self))
                || (options.certificates() != null
                        && NodeSecurity.credentials(context.transport(), self).actor() != null);
    }

    @Override
    public boolean copyFound() {
        if (isNamed()) {
            return false;
        }
        giveUp();
        return true;
    }

    @Override
    @SuppressWarnings("FutureReturnValueIgnored") // after a failure the fork stays earlier than it need be
    public void runsChecked() {
        if (!givenUp && !checked) {
            checked = true;
            firstCheck.complete(false);
            context.database().durable().thenRun(own::checked); // off the event loop
        }
    }

    /** Prepares a new identity for the next start. */
    synchronized void giveUp() {
        if (givenUp) {
            return;
        }
        givenUp = true;
        progress.identityGivenUp();
        if (!willReopen) {
            writer.refuse(REFUSAL);
        }
        log.warn("Identity conflict: {}", CAUSE + RENEWAL);
        prepare();
    }

    @SuppressWarnings("FutureReturnValueIgnored") // both outcomes are handled
    private void prepare() {
        context.database()
                .writeInternal(connection -> {
                    own.renewIdentityAtNextOpen(connection, own.fork());
                    Ledger.adopt(connection, own.id(), own.fork());
                    return true;
                })
                .whenComplete((done, failure) -> {
                    if (failure == null) {
                        prepared.complete(true);
                        firstCheck.complete(!isNamed());
                    } else {
                        context.loop().schedule(RETRY, this::prepare); // health shows the error of the disk
                    }
                });
    }

    /**
     * Completes the change from a previous identity. A copy that still runs under it is told so, since it may not have heard of this node.
     * The versions that were recorded again count as empty, since others may have heard of them and would miss them for ever; that waits
     * until this node has what the copy wrote under the same numbers.
     */
    @SuppressWarnings("FutureReturnValueIgnored") // after a failure the next round tries again
    void complete(PreviousIdentity previous, BooleanSupplier isCurrent) {
        context.loop().schedule(RETRY, () -> {
            boolean copyRuns = members.tellOtherRuns(previous.actorId());
            if (copyRuns || closedGaps || givenUp || !isCurrent.getAsBoolean()) {
                complete(previous, isCurrent);
            } else {
                context.database()
                        .writeInternal(new MarkApplied(previous))
                        .whenComplete((done, failure) -> complete(previous, isCurrent));
            }
        });
    }

    private final class MarkApplied implements WriteTask<Ledger.Update> {

        private final PreviousIdentity previous;

        MarkApplied(PreviousIdentity previous) {
            this.previous = previous;
        }

        @Override
        public boolean needsOwnTransaction() {
            return true;
        }

        @Override
        public Ledger.Update run(Connection connection) throws SQLException {
            Ledger.Update update = context.ledger().update();
            update.applied(previous.actorId(), 1, previous.version());
            update.store(connection);
            own.forgetPrevious(connection);
            return update;
        }

        @Override
        public void committed(Ledger.Update update) {
            update.publish();
            closedGaps = true;
        }
    }
}
