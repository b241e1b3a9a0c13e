package dev.corrosion;

import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Whether a node has the data of its cluster, and whether it is alone. Everything that waits for data or destroys some follows this
 * state.
 *
 * @param synced see {@link NodeActivity.Sync#synced}
 * @param copying see {@link NodeActivity.Sync#copying}
 * @param reason why the node is not {@linkplain #isCurrent current}, as a sentence for an operator; otherwise empty
 * @param refused whether the node waits for the data of nodes that refuse its secret, certificate or cluster ID
 * @param damaged whether its database is damaged and has not healed yet
 * @param first whether it has found no other node ready, and has not caught up with one since
 */
@Internal
public record SyncState(
        Phase phase, boolean synced, boolean copying, String reason, boolean refused, boolean damaged, boolean first) {
    /** The states of a node. */
    public enum Phase {
        /** It waits for the data of its cluster, and refuses clients. */
        JOINING,
        /** It has the data of its named database, but refuses clients until tables have been moved there. */
        PREPARING,
        /**
         * It hides rows of its own tables, and has not caught up without such rows since its start. It is not ready, but answers, so
         * that the rows or the schema can be corrected through it.
         */
        UNFIT,
        /**
         * It cannot write, as on a full disk, so it misses the changes of others. It is not ready, but answers with the data that it
         * has.
         */
        UNWRITABLE,
        /** It has seed nodes and has never reached one. It answers, but only has its own writes. */
        UNCONNECTED,
        /** It answers with the data of an earlier run or of a backup, and has not caught up with a member since. */
        STALE,
        /** It has caught up since its start, but does not reach a majority of the members now. */
        ISOLATED,
        /** It has caught up since its start, and reaches a majority of the members. */
        CURRENT,
        /** It has evidence that no other node has its database. */
        STANDALONE,
        /** Its schema has turned out to contradict the cluster when it met a member. It has left, and refuses clients and writes for good. */
        REJECTED
    }

    /** The table of what a node may do in each state. Other classes only read it. */
    public enum Permission {
        /** Answer clients on the ports, and lookups of services. */
        ANSWER(allBut(Phase.JOINING, Phase.PREPARING, Phase.REJECTED)),
        /** Count on its writes to succeed, and on the changes of others to arrive. */
        WRITE(allBut(Phase.UNWRITABLE, Phase.REJECTED)),
        /** Let the application's runners begin, which would miss hidden rows. */
        RUN_APPLICATION(allBut(Phase.UNFIT, Phase.REJECTED)),
        /** Leave Spring's readiness alone. An application has other work than its node, so only faults that must stop a rollout count. */
        APPLICATION_READY(allBut(Phase.UNFIT, Phase.REJECTED).and(state -> !state.refused && !state.damaged)),
        /** Be offered to clients of the node itself, as by {@code /v1/ready}. */
        NODE_READY(APPLICATION_READY.rule.and(ANSWER.rule).and(WRITE.rule)),
        /** Tell clients that a service has no instances, which empties their caches. */
        REPORT_ABSENCE(allBut(Phase.UNCONNECTED)),
        /** End a wait for the data of the cluster at the start. */
        STOP_WAITING(only(Phase.STANDALONE).or(state -> state.synced || (state.first && state.phase != Phase.JOINING))),
        /** Act on the rows as those of the cluster, as by moving tables or delivering to shared listeners. */
        TRUST_DATA(only(Phase.ISOLATED, Phase.CURRENT, Phase.STANDALONE)),
        /** Destroy data on its own: expire rows, collect tombstones, delete backups. */
        DESTROY_DATA(only(Phase.CURRENT, Phase.STANDALONE));

        @SuppressWarnings("ImmutableEnumChecker") // the rules have no state
        private final Predicate<SyncState> rule;

        Permission(Predicate<SyncState> rule) {
            this.rule = rule;
        }

        private static Predicate<SyncState> only(Phase... phases) {
            Set<Phase> set = Set.of(phases);
            return state -> set.contains(state.phase);
        }

        private static Predicate<SyncState> allBut(Phase... phases) {
            return only(phases).negate();
        }
    }

    public boolean may(Permission permission) {
        return permission.rule.test(this);
    }

    /**
     * Returns this state to someone who waits for another one at the start.
     *
     * @throws SchemaException if there will be no other, because the node is {@link Phase#REJECTED}
     */
    public SyncState unlessRejected() {
        if (phase == Phase.REJECTED) {
            throw new SchemaException(reason);
        }
        return this;
    }

    /** Returns whether no timeout should end a wait for the data: a copy is running, or the node is about to begin as the first one. */
    public boolean waitEndsByItself() {
        return copying || first;
    }

    /** Is short for {@link Permission#DESTROY_DATA}. */
    public boolean isCurrent() {
        return may(Permission.DESTROY_DATA);
    }

    /** Is short for {@link Permission#TRUST_DATA}. */
    public boolean hasCaughtUp() {
        return may(Permission.TRUST_DATA);
    }

    /** Is short for {@link Permission#NODE_READY}. */
    public boolean isReady() {
        return may(Permission.NODE_READY);
    }

    /** Is short for the lack of {@link Permission#APPLICATION_READY}. */
    public boolean stopsRollout() {
        return !may(Permission.APPLICATION_READY);
    }

    /** Returns why the node lacks {@link Permission#ANSWER}. */
    public Optional<String> unavailable() {
        return may(Permission.ANSWER) ? Optional.empty() : Optional.of(reason);
    }
}
