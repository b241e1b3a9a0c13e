package dev.corrosion.node.antientropy;

import dev.corrosion.ActorId;
import dev.corrosion.crdt.replica.Tombstones.Epoch;
import dev.corrosion.ledger.ActorVersions;
import dev.corrosion.ledger.Horizon;
import dev.corrosion.ledger.Ledger;
import dev.corrosion.ledger.LedgerDigest;
import dev.corrosion.node.tombstones.HorizonFingerprint;
import dev.corrosion.protocol.ProtocolException;
import dev.corrosion.protocol.message.Message;
import dev.corrosion.protocol.sync.HorizonMismatch;
import dev.corrosion.protocol.sync.QuorumView;
import dev.corrosion.protocol.sync.SyncBuckets;
import dev.corrosion.protocol.sync.SyncDigest;
import dev.corrosion.protocol.sync.SyncEqual;
import dev.corrosion.protocol.sync.SyncHolds;
import dev.corrosion.protocol.sync.SyncMessage;
import dev.corrosion.protocol.sync.SyncPhase;
import dev.corrosion.protocol.sync.SyncRequest;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Compares the ledgers of this node and a peer: first one digest of everything, then one per bucket of actors, then
 * actor by actor. The result is what the peer has of the actors that differ, which is empty if none do, or the peer's
 * tombstone horizon if that differs.
 */
final class LedgerComparison {

    /**
     * Comparisons by bucket before all actors are compared: under a high write load the buckets change all the time.
     */
    private static final int MAX_ATTEMPTS = 3;

    /**
     * Result of a comparison.
     *
     * @param holds versions that the peer has, of the actors that differ
     * @param ledger versions that the peer has, of any actor
     * @param databaseBytes size of its database; 0 if nothing differs
     * @param epoch its epoch of tombstone collection, if this node is new
     * @param consistent whether it has everything that its versions depend on
     * @param phase whether it has received the data of the cluster itself
     * @param confirmed see {@link SyncHolds#confirmed}
     * @param quorum whether it has a majority
     */
    record Found(
            Map<ActorId, ActorVersions> holds,
            Function<ActorId, ActorVersions> ledger,
            long databaseBytes,
            @Nullable Epoch epoch,
            boolean consistent,
            SyncPhase phase,
            SyncPhase confirmed,
            QuorumView quorum) {}

    /** The tombstone horizons differ and must be aligned before anything else can be compared. */
    static final class OtherHorizon extends RuntimeException {

        private final transient HorizonMismatch answer;

        OtherHorizon(HorizonMismatch answer) {
            super("another horizon", null, false, false);
            this.answer = answer;
        }

        HorizonMismatch answer() {
            return answer;
        }
    }

    private final Ledger ledger;
    private final Supplier<HorizonFingerprint> horizon;
    private final Function<SyncMessage, CompletableFuture<Message>> ask;
    private int attempts;

    /** @param ask sends a request to the peer */
    LedgerComparison(
            Ledger ledger,
            Supplier<HorizonFingerprint> horizon,
            Function<SyncMessage, CompletableFuture<Message>> ask) {
        this.ledger = ledger;
        this.horizon = horizon;
        this.ask = ask;
    }

    /**
     * Starts the comparison.
     *
     * @param lacking whether differences are known to exist: a small cluster is then compared actor by actor at once
     * @return fails with {@link OtherHorizon} or with the cause of the interruption
     */
    CompletableFuture<Found> run(boolean lacking) {
        Ledger.State here = ledger.state();
        if (lacking && LedgerDigest.bits(here.holds().size()) == 0) {
            return ask(requestOfAll(here), here);
        }
        return ask(new SyncDigest(here.digest().whole(), horizon.get().fingerprint()), here);
    }

    /** @param here the ledger that the question describes */
    private CompletableFuture<Found> ask(SyncMessage question, Ledger.State here) {
        return ask.apply(question)
                .thenCompose(answer -> answered(answer, actor -> versions(actor, question, answer, here)));
    }

    /** The peer lists the actors of the compared buckets, and has the same versions of the others. */
    private static ActorVersions versions(ActorId actor, SyncMessage question, Message answer, Ledger.State here) {
        Map<ActorId, ActorVersions> holds = question instanceof SyncRequest request
                        && answer instanceof SyncHolds found
                        && request.buckets().contains(LedgerDigest.bucket(actor, request.bits()))
                ? found.holds()
                : here.holds();
        return holds.getOrDefault(actor, ActorVersions.NONE);
    }

    private CompletableFuture<Found> answered(Message answer, Function<ActorId, ActorVersions> theirs) {
        if (answer instanceof SyncEqual equal) {
            return CompletableFuture.completedFuture(new Found(
                    Map.of(), theirs, 0, null, equal.consistent(), equal.phase(), equal.confirmed(), equal.quorum()));
        }
        if (answer instanceof SyncHolds found) {
            return CompletableFuture.completedFuture(new Found(
                    found.holds(),
                    theirs,
                    found.databaseBytes(),
                    found.epoch(),
                    found.consistent(),
                    found.phase(),
                    found.confirmed(),
                    found.quorum()));
        }
        if (answer instanceof HorizonMismatch collected) {
            return CompletableFuture.failedFuture(new OtherHorizon(collected));
        }
        if (answer instanceof SyncBuckets buckets) {
            attempts++;
            if (attempts > MAX_ATTEMPTS + 1) {
                return CompletableFuture.failedFuture(
                        new ProtocolException("received buckets in reply to a request for all actors"));
            }
            Ledger.State here = ledger.state();
            return ask(attempts > MAX_ATTEMPTS ? requestOfAll(here) : request(buckets, here), here);
        }
        return CompletableFuture.failedFuture(
                new ProtocolException("not a reply: " + answer.getClass().getSimpleName()));
    }

    private SyncRequest requestOfAll(Ledger.State here) {
        HorizonFingerprint mine = horizon.get();
        return new SyncRequest(0, Set.of(0), 0, here.holds(), mine.fingerprint(), mine.horizon());
    }

    private SyncRequest request(SyncBuckets theirs, Ledger.State here) {
        int bits = theirs.bits();
        Set<Integer> differing = differing(here, theirs);
        HorizonFingerprint known = horizon.get();
        Horizon collected = known.fingerprint().equals(theirs.horizon()) ? null : known.horizon();
        return new SyncRequest(
                bits,
                differing,
                here.digest().rest(bits, differing),
                of(here.holds(), bits, differing),
                known.fingerprint(),
                collected);
    }

    static SyncBuckets buckets(Ledger.State here, HorizonFingerprint horizon) {
        long[] sums = here.digest().buckets(LedgerDigest.bits(here.holds().size()));
        return new SyncBuckets(Arrays.stream(sums).boxed().toList(), horizon.fingerprint());
    }

    /** Returns the buckets whose sums differ. */
    static Set<Integer> differing(Ledger.State here, SyncBuckets theirs) {
        long[] mine = here.digest().buckets(theirs.bits());
        Set<Integer> differing = new HashSet<>();
        for (int i = 0; i < mine.length; i++) {
            if (mine[i] != theirs.sums().get(i)) {
                differing.add(i);
            }
        }
        return differing;
    }

    /** Returns the actors in these buckets. */
    static Map<ActorId, ActorVersions> of(Map<ActorId, ActorVersions> holds, int bits, Set<Integer> buckets) {
        Map<ActorId, ActorVersions> some = new HashMap<>();
        holds.forEach((actor, versions) -> {
            if (buckets.contains(LedgerDigest.bucket(actor, bits))) {
                some.put(actor, versions);
            }
        });
        return some;
    }
}
