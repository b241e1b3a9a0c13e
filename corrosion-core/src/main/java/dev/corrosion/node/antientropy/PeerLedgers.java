package dev.corrosion.node.antientropy;

import dev.corrosion.ActorId;
import dev.corrosion.CorrosionException;
import dev.corrosion.ledger.Horizon;
import dev.corrosion.node.runtime.NodeContext;
import dev.corrosion.node.runtime.SingleReplyExchange;
import dev.corrosion.node.tombstones.HorizonFingerprint;
import dev.corrosion.protocol.membership.MemberRecord;
import dev.corrosion.protocol.message.Message;
import dev.corrosion.protocol.sync.HorizonMismatch;
import dev.corrosion.protocol.sync.SyncHolds;
import dev.corrosion.protocol.sync.SyncMessage;
import dev.corrosion.protocol.sync.SyncPhase;
import dev.corrosion.protocol.sync.SyncRequest;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/** Compares the ledger with those of peers, and remembers up to which version they have the writes of this node. Thread-safe. */
public final class PeerLedgers {

    private final NodeContext context;
    private final Supplier<HorizonFingerprint> horizon;
    private final Consumer<ActorId> align;
    private final AtomicLong replicated = new AtomicLong();

    /** @param align receives the members whose tombstone horizon differs */
    PeerLedgers(NodeContext context, Supplier<HorizonFingerprint> horizon, Consumer<ActorId> align) {
        this.context = context;
        this.horizon = horizon;
        this.align = align;
    }

    /** See {@link LedgerComparison#run}. Fails if another node answers at the address. */
    CompletableFuture<LedgerComparison.Found> compare(ActorId member, InetSocketAddress address, boolean lacking) {
        if (context.database().isDamaged()) {
            // A member that saw this ledger and horizon would wait for rows that it never gets.
            return CompletableFuture.failedFuture(new CorrosionException("the database of this node is damaged"));
        }
        Function<SyncMessage, CompletableFuture<Message>> ask =
                question -> SingleReplyExchange.ask(context.transport(), address, question)
                        .thenApply(answer -> answer.messageOf(member));
        return new LedgerComparison(context.ledger(), horizon, ask).run(lacking).thenApply(found -> {
            replicated.accumulateAndGet(found.ledger().apply(context.self()).prefix(), Math::max);
            return found;
        });
    }

    /**
     * Asks like a new node whether a member has the cluster's data. Only an answer under the member's own horizon tells that.
     *
     * @param strict whether the member must have evidence of it
     */
    public CompletableFuture<Boolean> isSource(MemberRecord member, boolean strict) {
        return askAsNew(member, Horizon.NONE)
                .thenCompose(answer -> answer instanceof HorizonMismatch other
                        ? askAsNew(member, other.horizon())
                        : CompletableFuture.completedFuture(answer))
                .thenApply(answer -> answer instanceof SyncHolds holds
                        && (strict ? holds.confirmed() : holds.phase()) == SyncPhase.COMPLETE);
    }

    private CompletableFuture<Message> askAsNew(MemberRecord member, Horizon collected) {
        SyncRequest all = new SyncRequest(0, Set.of(0), 0, Map.of(), collected.fingerprint(), collected);
        return SingleReplyExchange.ask(context.transport(), member.address(), all)
                .thenApply(answer -> answer.messageOf(member.id()));
    }

    /** Asks a member which versions it has. */
    public CompletableFuture<PeerVersions> versionsOf(MemberRecord member) {
        return compare(member.id(), member.address(), true)
                .thenApply(found -> new PeerVersions(found.ledger()))
                .exceptionallyCompose(failure -> {
                    if (!(failure.getCause() instanceof LedgerComparison.OtherHorizon)) {
                        return CompletableFuture.failedFuture(failure);
                    }
                    align.accept(member.id());
                    return CompletableFuture.completedFuture(new PeerVersions(null));
                });
    }

    /** Returns the local version up to which a peer has shown all versions in this run. */
    public long replicatedVersion() {
        return replicated.get();
    }
}
