package dev.corrosion;

import java.util.Optional;

/**
 * Whether a node has the data of its cluster, and whether it is alone. Everything that waits for data or destroys some follows this
 * state.
 *
 * @param synced see {@link NodeActivity.Sync#synced}
 * @param copying see {@link NodeActivity.Sync#copying}
 * @param reason why the node is not {@linkplain #isCurrent current}, as a sentence for an operator; otherwise empty
 * @param refused whether the node has never had the data, a seed node refuses it, and no member can supply the data; or whether its
 *     database is damaged and has not healed yet
 */
@Internal
public record SyncState(Phase phase, boolean synced, boolean copying, String reason, boolean refused) {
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
        STANDALONE
    }

    /** Creates the state of a node that is not refused. */
    public SyncState(Phase phase, boolean synced, boolean copying, String reason) {
        this(phase, synced, copying, reason, false);
    }

    /** Guesses the state of a node that only tells its status, as an agent of an earlier version does. */
    static SyncState of(NodeStatus status) {
        NodeActivity.Sync sync = status.activity().sync();
        if (sync.unavailable().isPresent()) {
            return new SyncState(
                    Phase.JOINING,
                    sync.synced(),
                    sync.copying(),
                    sync.unavailable().get());
        } else if (sync.synced()) {
            return new SyncState(Phase.CURRENT, true, false, "");
        }
        // A node whose seed nodes do not answer warns of that.
        return status.members().isEmpty() && status.warnings().isEmpty() && !sync.copying()
                ? new SyncState(Phase.STANDALONE, false, false, "")
                : new SyncState(Phase.STALE, false, sync.copying(), "this node has not caught up with another one");
    }

    /** Returns whether the node may destroy data on its own: expire rows, collect tombstones, delete backups. */
    public boolean isCurrent() {
        return phase == Phase.CURRENT || phase == Phase.STANDALONE;
    }

    /** Returns whether there is no more data to wait for: the node has caught up since its start, or is the only one. */
    public boolean hasCaughtUp() {
        return isCurrent() || phase == Phase.ISOLATED;
    }

    /** Returns whether a rollout may go on, and the node may get traffic. */
    public boolean isReady() {
        return !stopsRollout() && phase != Phase.UNWRITABLE && unavailable().isEmpty();
    }

    /** Returns whether the node is damaged, or was started with settings that an operator must correct, so that its application is not ready. */
    public boolean stopsRollout() {
        return phase == Phase.UNFIT || refused;
    }

    /** See {@link Corrosion#unavailable}. */
    public Optional<String> unavailable() {
        return phase == Phase.JOINING || phase == Phase.PREPARING ? Optional.of(reason) : Optional.empty();
    }
}
