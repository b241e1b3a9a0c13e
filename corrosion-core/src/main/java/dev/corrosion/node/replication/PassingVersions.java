package dev.corrosion.node.replication;

import dev.corrosion.ActorId;
import dev.corrosion.broadcast.BroadcastEvent.Received;
import dev.corrosion.jdbc.PriorityChanges;
import dev.corrosion.ledger.ActorVersions;
import dev.corrosion.ledger.Ledger;
import dev.corrosion.node.runtime.NodeContext;
import dev.corrosion.protocol.broadcast.Changes;
import dev.corrosion.protocol.broadcast.VersionPart;
import dev.corrosion.store.Database;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the received versions that may pass an idle JDBC transaction: those that have arrived in one piece, and change only
 * {@link PriorityTables}. They also stay where they wait, and are skipped as known when their turn comes.
 */
final class PassingVersions implements PriorityChanges {

    /**
     * Longest wait for earlier versions, which cannot pass. An instance that stops serves for 0.5 s after its deregistration,
     * and its callers must know before that.
     */
    static final Duration MAX_DELAY = HoldBackQueue.MAX_PRIORITY_DELAY.dividedBy(2);

    /** A version gets a second trial once it is late, since it may have been held back in the first. */
    private record Key(ActorId actor, long version, boolean late) {}

    private final Database database;
    private final Ledger ledger;
    private final LocalWriter writer;
    private final ApplyQueue queue;
    private final Applier applier;
    private final PriorityTables priority;
    private final Predicate<ReceivedVersions> admitted;

    PassingVersions(
            NodeContext context,
            LocalWriter writer,
            ApplyQueue queue,
            Applier applier,
            PriorityTables priority,
            Predicate<ReceivedVersions> admitted) {
        this.database = context.database();
        this.ledger = context.ledger();
        this.writer = writer;
        this.queue = queue;
        this.applier = applier;
        this.priority = priority;
        this.admitted = admitted;
    }

    @Override
    public boolean isWaiting() {
        return writer.isPriorityWaiting() || queue.isPriorityWaiting();
    }

    @Override
    public @Nullable Received received(Set<Object> tried) {
        Batch batch = new Batch(tried);
        applier.heldWithPriority(MAX_DELAY).forEach(held -> batch.offer(held.received, MAX_DELAY));
        queue.forEachWithPriority(batch::offer);
        return batch.versions.isEmpty() ? null : batch;
    }

    private final class Batch implements Received {

        private final Set<Object> tried;
        private final Map<Key, PendingVersion> versions = new LinkedHashMap<>();

        /** For each author, the version up to which all are applied or in this batch. */
        private final Map<ActorId, Long> prefixes = new HashMap<>();

        private long bytes;

        Batch(Set<Object> tried) {
            this.tried = tried;
        }

        void offer(ReceivedVersions received, Duration waited) {
            if (bytes < ApplyQueue.MAX_BATCH_BYTES && received.message() instanceof Changes changes) {
                changes.parts().forEach(part -> offer(received, part, waited.compareTo(MAX_DELAY) >= 0));
            }
        }

        private void offer(ReceivedVersions received, VersionPart part, boolean late) {
            ActorVersions applied = ledger.of(part.actor());
            Key key = new Key(part.actor(), part.version(), late);
            if (applied.contains(part.version()) || tried.contains(key)) {
                return;
            }
            boolean inOrder = part.version() == prefixes.getOrDefault(part.actor(), applied.prefix()) + 1;
            if ((inOrder || late) && part.isWhole() && priority.haveAllChangesOf(part) && admitted.test(received)) {
                long since = late ? -HoldBackQueue.MAX_PRIORITY_DELAY.toNanos() : 0;
                versions.put(key, new PendingVersion(received, part, true, since));
                bytes += part.estimatedBytes();
                if (inOrder) {
                    prefixes.put(part.actor(), part.version());
                }
            }
        }

        @Override
        public List<Object> keys() {
            return List.copyOf(versions.keySet());
        }

        @Override
        public void rehearse(Connection connection) throws SQLException {
            applier.rehearse(connection, versions.values());
        }

        @Override
        @SuppressWarnings("FutureReturnValueIgnored") // after a failure they are applied in their turn
        public void advance() {
            database.writeInternal(applier.taskAhead(versions.values()));
        }
    }
}
