package dev.corrosion.sync;

import java.util.List;
import java.util.Optional;

/** Tells an operator why a node still waits for the data of its cluster, and what to do. */
final class WaitReasons {

    static final String REFUSED =
            "a seed node refuses it. Compare their corrosion.cluster.id and corrosion.security.*. If you have replaced the secret,"
                    + " restore the old one, and rotate it in three rounds with corrosion.security.accepted-secrets";

    private static final String STEP = " If no node has data that you need, start one seed node once with an empty"
            + " corrosion.cluster.bootstrap, which begins a new cluster";

    private static final int MAX_NAMED = 5;

    private WaitReasons() {}

    static String of(InitialSync sync, SyncStateMachine.Facts facts) {
        if (sync.isRefused()) {
            return REFUSED;
        } else if (sync.writeFailure().isPresent()) {
            return "it cannot write its copy: " + sync.writeFailure().get();
        } else if (facts.snapshot().isPresent()) {
            return facts.snapshot().get();
        } else if (sync.isCopying()) {
            return sync.blockedBy()
                    .map(peer -> "it needs transactions of member " + peer.shortId()
                            + ", which may have missed deletions and sends no changes until its data has been merged with"
                            + " that of the cluster. If that lasts, read the health and the log of that member")
                    .orElseGet(() -> "it is fetching transactions, " + sync.missing() + " are left");
        } else if (sync.lacksReadyNode()) {
            return switch (facts.sync().ready()) {
                case UNKNOWN ->
                    "it cannot tell whether other nodes are ready, because DNS has not resolved " + facts.seeds();
                case NONE_UNCONFIRMED ->
                    missingSeeds(sync, facts)
                            .orElse(
                                    "it has not reached all nodes, and waits until DNS has confirmed that none of them is ready");
                default ->
                    "DNS lists ready nodes, and it has reached none of them. If that lasts for 30 s, allow UDP between the nodes";
            };
        } else if (sync.hasLostSource()) {
            return "it is waiting for a member to complete its copy. If all members with data are lost for good, restart it";
        } else if (sync.isPeerCopying()) {
            return "the members that it reaches have lost the source of their copy. If all members with data are lost for"
                    + " good, restart the others";
        } else if (facts.sync().refused()) {
            return REFUSED;
        }
        List<String> withData = facts.sync().seeds().withData();
        if (sync.needsEvidence() && facts.sync().seeds().includesSelf() && !withData.isEmpty()) {
            return "it waits for the node at " + withData.get(0)
                    + ", which has data and has reached it. That node lets it"
                    + " join within about a minute, or at once in a cluster with a corrosion.cluster.id. If that node"
                    + " is lost for good or belongs to another cluster, restart this one";
        }
        return missingSeeds(sync, facts).orElseGet(() -> search(sync, facts));
    }

    private static Optional<String> missingSeeds(InitialSync sync, SyncStateMachine.Facts facts) {
        List<String> missing = facts.sync().seeds().missing();
        if (!sync.needsEvidence() || missing.isEmpty()) {
            return Optional.empty();
        }
        String named = String.join(", ", missing.subList(0, Math.min(MAX_NAMED, missing.size())))
                + (missing.size() > MAX_NAMED ? " and " + (missing.size() - MAX_NAMED) + " more" : "");
        return Optional.of("it has found no member with the data, and waits for the seed node"
                + (missing.size() == 1 ? " " : "s ") + named
                + ". Start the missing nodes, and allow UDP between all nodes." + STEP);
    }

    private static String search(InitialSync sync, SyncStateMachine.Facts facts) {
        if (sync.needsEvidence()
                && !facts.sync().seeds().includesSelf()
                && !facts.sync().members().isEmpty()) {
            return "it has found no member with the data, and waits until one of the seed nodes " + facts.seeds()
                    + " has begun a cluster. Their logs and their health say what they wait for." + STEP;
        }
        return "it is looking for a member with data"
                + (facts.seeds().isEmpty() ? "" : " at the seed nodes " + facts.seeds());
    }
}
