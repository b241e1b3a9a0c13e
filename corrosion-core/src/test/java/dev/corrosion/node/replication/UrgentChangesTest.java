package dev.corrosion.node.replication;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.ActorId;
import dev.corrosion.crdt.Change;
import dev.corrosion.ledger.Horizon;
import dev.corrosion.protocol.broadcast.Changes;
import dev.corrosion.protocol.broadcast.VersionHead;
import dev.corrosion.protocol.broadcast.VersionPart;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class UrgentChangesTest {

    private static final ActorId PEER = new ActorId(new UUID(0, 2));

    private final AtomicBoolean awaited = new AtomicBoolean();
    private final UrgentChanges urgent = new UrgentChanges(awaited::get, Set.of("watched")::contains);

    private static Changes changes(String... tables) {
        List<Change> changes = IntStream.range(0, tables.length)
                .mapToObj(seq -> new Change(tables[seq], new byte[] {1}, "a", 1L, 1, 1, PEER, seq, 1, "0"))
                .toList();
        return new Changes(List.of(new VersionPart(PEER, 1, 0, Math.max(0, tables.length - 1), true, changes)));
    }

    private static ReceivedVersions pushed(Changes changes) {
        return new ReceivedVersions(PEER, changes, null);
    }

    @Test
    void changesOfTablesWithoutSubscribersMayWait() {
        assertThat(urgent.test(pushed(changes("other", "another")))).isFalse();
        assertThat(urgent.test(pushed(changes("other", "watched")))).isTrue();
    }

    @Test
    void nothingMayWaitWhileACallerWaitsForAVersion() {
        awaited.set(true);

        assertThat(urgent.test(pushed(changes("other")))).isTrue();
    }

    @Test
    void requestedVersionsAndHeadsAreUrgent() {
        assertThat(urgent.test(new ReceivedVersions(PEER, changes("other"), Horizon.NONE)))
                .isTrue();
        assertThat(urgent.test(new ReceivedVersions(PEER, new VersionHead(PEER, 7), null)))
                .isTrue();
    }
}
