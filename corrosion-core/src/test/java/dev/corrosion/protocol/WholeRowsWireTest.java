package dev.corrosion.protocol;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.corrosion.ActorId;
import dev.corrosion.crdt.RowKey;
import dev.corrosion.crdt.replica.IncompleteRow;
import dev.corrosion.feature.Software;
import dev.corrosion.protocol.broadcast.Changes;
import dev.corrosion.protocol.broadcast.VersionPart;
import dev.corrosion.protocol.message.Message;
import dev.corrosion.protocol.sync.QuorumView;
import dev.corrosion.protocol.sync.RowsConfirmed;
import dev.corrosion.protocol.sync.RowsIncomplete;
import dev.corrosion.protocol.sync.SyncEqual;
import dev.corrosion.protocol.sync.SyncHolds;
import dev.corrosion.protocol.sync.SyncPhase;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** Messages and fields with which nodes tell whole rows from incomplete ones. */
class WholeRowsWireTest {

    private static final ActorId ACTOR = new ActorId(new UUID(1, 2));
    private static final IncompleteRow ROW =
            new IncompleteRow("größe", new RowKey(new byte[] {1, 9, 1}), 3, List.of("a", "b"));

    private static Changes changes(boolean flagged) {
        return new Changes(List.of(
                new VersionPart(ACTOR, 1, 0, 0, true, List.of(), false, flagged),
                new VersionPart(ACTOR, 2, 0, 0, true, List.of(), flagged, false)));
    }

    @Test
    void reachNodesWithTheFeature() {
        for (Message message : List.of(
                changes(true),
                new SyncEqual(false, SyncPhase.COPYING, SyncPhase.COPYING, QuorumView.UNKNOWN),
                new SyncHolds(
                        Map.of(),
                        7,
                        null,
                        false,
                        SyncPhase.SEARCHING,
                        SyncPhase.SEEDS_ANSWERED,
                        new QuorumView(true, List.of(new ActorId(new UUID(1, 2))))),
                new SyncEqual(
                        true,
                        SyncPhase.COMPLETE,
                        SyncPhase.SEARCHING,
                        new QuorumView(
                                true,
                                List.of(new ActorId(new UUID(1, 2))),
                                Map.of(new ActorId(new UUID(3, 4)), 1500L),
                                40)),
                new RowsIncomplete(List.of(ROW, ROW)),
                new RowsConfirmed(List.of(true, false)))) {
            assertThat(Wire.decode(Wire.encode(message, Software.current()))).isEqualTo(message);
        }
    }

    @Test
    void addNoBytesInTheUsualCase() {
        assertThat(Wire.encode(changes(true))).isEqualTo(Wire.encode(changes(false), Software.current()));
        assertThat(Wire.encode(new SyncEqual(false, SyncPhase.COPYING, SyncPhase.COPYING, QuorumView.UNKNOWN)))
                .isEqualTo(Wire.encode(new SyncEqual(), Software.current()));
    }

    @Test
    void refusesTooManyRows() {
        byte[] bytes = Wire.encode(
                new RowsIncomplete(Collections.nCopies(RowsIncomplete.MAX_ROWS + 1, ROW)), Software.current());

        assertThatThrownBy(() -> Wire.decode(bytes))
                .isInstanceOf(ProtocolException.class)
                .hasMessageContaining("at most 8192");
    }
}
