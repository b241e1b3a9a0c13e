package dev.corrosion.discovery.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.Row;
import dev.corrosion.discovery.Standing;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Rules by which instances of lost nodes are kept or excluded, with the examples from the documentation. */
class NodeAvailabilityTests {

    private static final List<String> COLUMNS = List.of("id", "state", "started_at", "since", "host", "port");

    private final List<Row> members = new ArrayList<>();

    private void member(String id, String state, long since) {
        members.add(Row.of(COLUMNS, id, state, 0L, since, id, 1L));
    }

    private Standing standing(String id) {
        return NodeAvailability.of(members).standing(id, 0L, false);
    }

    @Test
    void singleNodeDownIsOut() {
        member("a", "ALIVE", 0);
        member("b", "ALIVE", 0);
        member("c", "DOWN", 1_000_000);
        assertThat(standing("c")).isEqualTo(Standing.OUT);
    }

    @Test
    void nodesLostTogetherAreKeptIfAtLeastAsManyAsRemain() {
        member("a", "ALIVE", 0);
        member("b", "SUSPECT", 0);
        member("c", "DOWN", 1_000_000);
        member("d", "DOWN", 1_060_000);
        assertThat(standing("b")).isEqualTo(Standing.SUSPECT);
        assertThat(standing("c")).isEqualTo(Standing.KEPT);
        assertThat(standing("d")).isEqualTo(Standing.KEPT);
    }

    @Test
    void nodesLostAtDifferentTimesAreOut() {
        member("a", "ALIVE", 0);
        member("b", "ALIVE", 0);
        member("c", "DOWN", 1_000_000);
        member("d", "DOWN", 1_060_001);
        assertThat(standing("c")).isEqualTo(Standing.OUT);
        assertThat(standing("d")).isEqualTo(Standing.OUT);
    }

    @Test
    void nodesThatLeftAreOutAndNotCountedAsLost() {
        member("a", "ALIVE", 0);
        member("b", "ALIVE", 0);
        member("c", "DOWN", 1_000_000);
        member("d", "LEFT", 1_000_000);
        assertThat(standing("c")).isEqualTo(Standing.OUT);
        assertThat(standing("d")).isEqualTo(Standing.OUT);
    }

    @Test
    void unknownNodesAreKeptOnlyWhileAlone() {
        member("a", "ALIVE", 0);
        assertThat(standing("z")).isEqualTo(Standing.KEPT);
        member("b", "SUSPECT", 0);
        assertThat(standing("z")).isEqualTo(Standing.OUT);
    }
}
