package dev.corrosion.node.runtime;

import dev.corrosion.ActorId;
import dev.corrosion.CorrosionOptions;
import dev.corrosion.CorrosionOptions.SchemaSource;
import dev.corrosion.crdt.replica.Replica;
import dev.corrosion.ledger.ActorVersions;
import dev.corrosion.ledger.Ledger;
import dev.corrosion.ledger.RangeSet;
import dev.corrosion.store.Database;
import dev.corrosion.transport.Transport;
import java.time.Clock;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Storage, network, time and threads of a node, shared by all its components.
 *
 * @param schema declared schema, which may change while the node runs
 */
public record NodeContext(
        CorrosionOptions options,
        AtomicReference<List<SchemaSource>> schema,
        Host host,
        Instant startedAt,
        EventLoop loop,
        Database database,
        Replica replica,
        Ledger ledger,
        Transport transport,
        NodeCounters counters) {

    /** Returns the identity of this node's database. */
    public ActorId self() {
        return replica.own().id();
    }

    public Clock clock() {
        return host.clock();
    }

    /**
     * Returns the versions committed here, by actor, including local versions that are not on disk yet and therefore not in
     * the ledger. Everything read from the database after this call contains them.
     */
    public Map<ActorId, ActorVersions> committedVersions() {
        Map<ActorId, ActorVersions> versions = new HashMap<>(ledger.snapshot());
        long own = replica.own().version();
        if (own > 0) {
            versions.put(self(), new ActorVersions(own, RangeSet.EMPTY));
        }
        return versions;
    }
}
