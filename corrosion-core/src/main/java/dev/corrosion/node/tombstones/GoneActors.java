package dev.corrosion.node.tombstones;

import dev.corrosion.ActorId;
import dev.corrosion.crdt.replica.Tombstones;
import dev.corrosion.ledger.ActorVersions;
import dev.corrosion.ledger.ExpiredEntries;
import dev.corrosion.ledger.Horizon;
import dev.corrosion.ledger.Ledger;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * Finds and removes actors of which nothing is left (G4), such as those of containers without a volume. On the writer
 * thread, inside the caller's transaction.
 *
 * @param here versions applied here
 * @param kept this node and all known members, even if they have left
 */
record GoneActors(Tombstones tombstones, Map<ActorId, ActorVersions> here, Set<ActorId> kept) {

    /** Actors marked at a time, which limits the size of the horizon. */
    static final int MAX_MARKED = 10_000;

    /** Returns actors to be marked as gone. */
    Set<ActorId> find(Horizon horizon) throws SQLException {
        Set<ActorId> found = new HashSet<>();
        for (ActorId actor : here.keySet()) {
            if (found.size() == MAX_MARKED) {
                break;
            }
            if (!horizon.mentions(actor) && isGone(actor)) {
                found.add(actor);
            }
        }
        return found;
    }

    /** Removes what a new generation has made superfluous, and returns the actors that have been forgotten. */
    Set<ActorId> remove(Connection connection, ExpiredEntries expired) throws SQLException {
        if (!expired.collected().isEmpty()) {
            tombstones.dropRest(expired.collected());
        }
        Set<ActorId> forgotten = new HashSet<>();
        for (ActorId actor : expired.gone()) {
            if (here.containsKey(actor) && isGone(actor)) {
                Ledger.forget(connection, actor);
                tombstones.forget(actor);
                forgotten.add(actor);
            }
        }
        return forgotten;
    }

    private boolean isGone(ActorId actor) throws SQLException {
        return !kept.contains(actor)
                && here.getOrDefault(actor, ActorVersions.NONE).gaps().isEmpty()
                && !tombstones.hasRecords(actor);
    }
}
