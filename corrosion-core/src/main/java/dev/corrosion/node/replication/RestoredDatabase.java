package dev.corrosion.node.replication;

import dev.corrosion.crdt.replica.OwnActor;
import dev.corrosion.ledger.Ledger;
import dev.corrosion.node.runtime.DiskProbe;
import dev.corrosion.node.runtime.NodeContext;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Handles a database that was restored from an older copy: other nodes have versions of this actor that it does not
 * contain.
 */
public final class RestoredDatabase {

    private static final Logger log = LoggerFactory.getLogger(RestoredDatabase.class);

    public static final String PROBLEM =
            "this database is older than the cluster's record of it: it was restored from a copy,"
                    + " or lost its last writes in a power failure. Writes are refused, because they would be lost. Restart the"
                    + " application: the node then takes a new identity and fetches what is missing";

    private RestoredDatabase() {}

    /** Logs the problem and prepares a new identity for the next start. */
    public static void found(NodeContext context) {
        log.error(PROBLEM);
        prepareIdentity(context);
    }

    private static void prepareIdentity(NodeContext context) {
        OwnActor own = context.replica().own();
        context.database()
                .writeInternal(connection -> {
                    own.renewIdentityAtNextOpen(connection);
                    // Versions written since the start have numbers that other nodes use for different ones.
                    Ledger.adopt(connection, own.id(), own.versionAtOpen());
                    return true;
                })
                .exceptionally(failure -> {
                    log.error(
                            "Failed to prepare the new identity; retrying in {}: {}",
                            DiskProbe.INTERVAL,
                            failure.toString());
                    context.loop().schedule(DiskProbe.INTERVAL, () -> prepareIdentity(context));
                    return false;
                });
    }
}
