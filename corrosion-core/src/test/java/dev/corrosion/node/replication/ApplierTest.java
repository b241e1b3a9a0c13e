package dev.corrosion.node.replication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.corrosion.ActorId;
import dev.corrosion.crdt.Change;
import dev.corrosion.crdt.PackedKey;
import dev.corrosion.crdt.replica.IncompleteRows.Evidence;
import dev.corrosion.crdt.replica.Replica;
import dev.corrosion.ledger.Ledger;
import dev.corrosion.ledger.PartialVersions;
import dev.corrosion.node.runtime.NodeCounters;
import dev.corrosion.protocol.Wire;
import dev.corrosion.protocol.broadcast.Changes;
import dev.corrosion.protocol.broadcast.VersionHead;
import dev.corrosion.protocol.broadcast.VersionId;
import dev.corrosion.protocol.broadcast.VersionPart;
import dev.corrosion.sql.PlainSql;
import dev.corrosion.store.Database;
import dev.corrosion.store.DatabaseOptions;
import dev.corrosion.store.WriteTask;
import java.nio.file.Path;
import java.time.Clock;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Results of batches of received versions. */
class ApplierTest {

    @Test
    void reportsOlderCopyAfterFailedBatch(@TempDir Path directory) {
        ActorId self = new ActorId(new UUID(0, 1));
        Replica replica = new Replica(() -> self);
        try (Database database = Database.open(directory.resolve("data.db"), DatabaseOptions.DEFAULTS, replica)) {
            Ledger ledger = database.writeInternal(connection -> {
                        Ledger.createTables(connection);
                        PartialVersions.createTable(connection);
                        return Ledger.load(connection, self, 0);
                    })
                    .join();
            AtomicInteger alarms = new AtomicInteger();
            Applier applier = new Applier(
                    replica,
                    ledger,
                    new NodeCounters(System::nanoTime),
                    new OutdatedListener(alarms::incrementAndGet),
                    received -> true,
                    new PriorityTables(),
                    Clock.systemUTC());
            List<ReceivedVersions> batch =
                    List.of(new ReceivedVersions(new ActorId(new UUID(0, 2)), new VersionHead(self, 7), null));

            WriteTask<Applier.Outcome> failing = applier.task(batch, Applier.Method.SETS);
            assertThatThrownBy(() -> database.writeInternal(connection -> {
                                failing.run(connection);
                                throw new IllegalStateException("the batch fails");
                            })
                            .join())
                    .hasRootCauseMessage("the batch fails");
            assertThat(alarms).hasValue(0);

            database.writeInternal(applier.task(batch, Applier.Method.SETS)).join();
            assertThat(alarms).hasValue(1);
        }
    }

    @Test
    void handsNoRowsOfRejectedVersionToSubscriptions(@TempDir Path directory) {
        ActorId self = new ActorId(new UUID(0, 1));
        ActorId peer = new ActorId(new UUID(0, 2));
        Replica replica = new Replica(() -> self);
        try (Database database = Database.open(directory.resolve("data.db"), DatabaseOptions.DEFAULTS, replica)) {
            List<VersionPart> parts = List.of(
                    part(peer, 1, 0, true, PackedKey.pack(List.of("valid"))),
                    part(peer, 2, 0, false, PackedKey.pack(List.of("undone"))),
                    part(peer, 2, 1, true, new byte[] {9}));

            ApplyTransaction done = database.writeInternal(connection -> {
                        PlainSql.execute(connection, "CREATE TABLE t (id TEXT NOT NULL PRIMARY KEY, a)");
                        replica.schema().adopt(connection, "t");
                        Ledger.createTables(connection);
                        PartialVersions.createTable(connection);
                        Ledger ledger = Ledger.load(connection, self, 0);
                        ApplyTransaction transaction = new ApplyTransaction(
                                connection,
                                replica.merges(),
                                replica.statements(),
                                ledger,
                                new RejectedVersions(),
                                true);
                        for (VersionPart part : parts) {
                            Changes message = new Changes(List.of(part));
                            PartialVersions.add(
                                    connection,
                                    peer,
                                    part.version(),
                                    part.fromSeq(),
                                    part.toSeq(),
                                    part.last(),
                                    0,
                                    Wire.encode(message));
                            if (part.last()) {
                                ReceivedVersions received = new ReceivedVersions(peer, message, null);
                                transaction.apply(new PendingVersion(received, part, false, 0), Evidence.WHOLE, true);
                            }
                        }
                        return transaction;
                    })
                    .join();

            assertThat(done.rejected).containsOnlyKeys(new VersionId(peer, 2));
            assertThat(done.commit.size()).isEqualTo(1);
        }
    }

    private static VersionPart part(ActorId actor, long version, long seq, boolean last, byte[] key) {
        Change change = new Change("t", key, "a", 1L, 1, version, actor, 1, seq, "0");
        return new VersionPart(actor, version, seq, seq, last, List.of(change), false, false);
    }
}
