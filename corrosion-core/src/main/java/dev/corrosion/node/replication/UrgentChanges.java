package dev.corrosion.node.replication;

import dev.corrosion.crdt.Change;
import dev.corrosion.protocol.broadcast.Changes;
import dev.corrosion.protocol.broadcast.VersionPart;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/**
 * Decides which received versions are applied at once. Others may wait for a moment and share a transaction: those that
 * were pushed, change only tables without subscribers, and are not waited for.
 */
final class UrgentChanges implements Predicate<ReceivedVersions> {

    private final BooleanSupplier awaited;
    private final Predicate<String> observed;

    /**
     * @param awaited whether a caller waits for a version
     * @param observed whether a table has subscribers
     */
    UrgentChanges(BooleanSupplier awaited, Predicate<String> observed) {
        this.awaited = awaited;
        this.observed = observed;
    }

    @Override
    public boolean test(ReceivedVersions received) {
        if (received.fetched() || !(received.message() instanceof Changes changes) || awaited.getAsBoolean()) {
            return true;
        }
        for (VersionPart part : changes.parts()) {
            String last = null;
            for (Change change : part.changes()) {
                if (!change.table().equals(last)) {
                    last = change.table();
                    if (observed.test(last)) {
                        return true;
                    }
                }
            }
        }
        return false;
    }
}
