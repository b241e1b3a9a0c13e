package dev.corrosion.node.replication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.corrosion.ActorId;
import dev.corrosion.crdt.replica.Replica;
import dev.corrosion.ledger.Ledger;
import dev.corrosion.ledger.PartialVersions;
import dev.corrosion.node.runtime.NodeCounters;
import dev.corrosion.protocol.VersionHead;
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
                    new NodeCounters(),
                    new OutdatedListener(alarms::incrementAndGet),
                    received -> true,
                    new PriorityTables(),
                    Clock.systemUTC());
            List<ReceivedVersions> batch =
                    List.of(new ReceivedVersions(new ActorId(new UUID(0, 2)), new VersionHead(self, 7), null));

            WriteTask<Applier.Outcome> failing = applier.task(batch);
            assertThatThrownBy(() -> database.writeInternal(connection -> {
                                failing.run(connection);
                                throw new IllegalStateException("the batch fails");
                            })
                            .join())
                    .hasRootCauseMessage("the batch fails");
            assertThat(applier.ownHeadElsewhere()).isZero();

            database.writeInternal(applier.task(batch)).join();
            assertThat(applier.ownHeadElsewhere()).isEqualTo(7);
            assertThat(alarms).hasValue(1);
        }
    }
}
