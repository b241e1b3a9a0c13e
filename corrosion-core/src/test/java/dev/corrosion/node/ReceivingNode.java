package dev.corrosion.node;

import dev.corrosion.ActorId;
import dev.corrosion.crdt.PreviousIdentity;
import dev.corrosion.crdt.replica.Replica;
import dev.corrosion.ledger.ActorVersions;
import dev.corrosion.ledger.Horizon;
import dev.corrosion.ledger.Ledger;
import dev.corrosion.ledger.PartialVersions;
import dev.corrosion.node.replication.Applier;
import dev.corrosion.node.replication.ApplyEvent;
import dev.corrosion.node.replication.ApplyQueue;
import dev.corrosion.node.replication.OutdatedListener;
import dev.corrosion.node.replication.PriorityTables;
import dev.corrosion.node.replication.ReceivedVersions;
import dev.corrosion.node.runtime.NodeCounters;
import dev.corrosion.node.runtime.VirtualEventLoop;
import dev.corrosion.protocol.message.Message;
import dev.corrosion.store.Database;
import java.time.Clock;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

/** Part of a node that applies versions of others, without membership and network; for tests of other packages. */
public final class ReceivingNode {

    private static final ActorId SENDER = new ActorId(new UUID(7, 7));

    private final Ledger ledger;
    private final Applier applier;
    private final ApplyQueue queue;
    private volatile boolean olderCopy;

    private ReceivingNode(Database database, Replica replica, Ledger ledger) {
        this.ledger = ledger;
        this.applier = new Applier(
                replica,
                ledger,
                new NodeCounters(System::nanoTime),
                new OutdatedListener(() -> olderCopy = true),
                received -> true,
                new PriorityTables(),
                Clock.systemUTC());
        this.queue = new ApplyQueue(database, applier, new VirtualEventLoop(), new PriorityTables(), received -> true);
    }

    /** Creates the node for a database that has just been opened. */
    public static ReceivingNode open(Database database, Replica replica) {
        Ledger ledger = database.writeInternal(connection -> {
                    PartialVersions.createTable(connection);
                    Ledger.createTables(connection);
                    Optional<PreviousIdentity> previous = replica.own().previous();
                    if (previous.isPresent()) {
                        Ledger.adopt(
                                connection,
                                previous.get().actorId(),
                                previous.get().version());
                        replica.own().forgetPrevious(connection);
                    }
                    return Ledger.load(
                            connection, replica.own().id(), replica.own().version());
                })
                .join();
        return new ReceivingNode(database, replica, ledger);
    }

    /** Receives a message of another node, and returns when it is applied, stored or rejected. */
    public void receive(Message message) {
        // As a fetch that depends on nothing, so that versions are merged in the order of the test.
        queue.submit(new ReceivedVersions(SENDER, message, Horizon.NONE, 1))
                .settled()
                .join();
        queue.submit(new ApplyEvent.Compared(1, SENDER, Map.of(), true))
                .settled()
                .join();
    }

    /** Returns descriptions of the rejected versions. */
    public List<String> rejections() {
        return applier.rejections();
    }

    /** Returns whether another node knows a version of this actor that this database does not contain. */
    public boolean isOlderCopy() {
        return olderCopy;
    }

    /** Returns the versions applied here, by actor. */
    public Map<ActorId, ActorVersions> holds() {
        return ledger.snapshot();
    }

    /** Marks own versions up to this one as flushed, so that other nodes may get them. */
    public void ownCommitted(long version) {
        ledger.ownCommitted(version);
    }
}
