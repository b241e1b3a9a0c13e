package dev.corrosion.simulation.scenarios;

import dev.corrosion.NodeStatus;
import dev.corrosion.Row;
import dev.corrosion.simulation.scenarios.FleetFindings.Check;
import dev.corrosion.simulation.simulator.Machine;
import dev.corrosion.simulation.simulator.NodeRun;
import dev.corrosion.simulation.simulator.World;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Checks of a fleet whose faults have ended and whose nodes hold the same versions. */
final class FleetOutcome {

    private static final Duration PATIENCE = Duration.ofMinutes(2);
    private static final double MAX_SPACE_RATIO = 1.2;

    /** Pages by which small databases differ, such as those of empty tables that only some nodes have. */
    private static final long SPARE_PAGES = 30;

    private final Fleet fleet;
    private final World world;

    FleetOutcome(Fleet fleet) {
        this.fleet = fleet;
        this.world = fleet.world;
    }

    /** Each node has the winning writes in its own tables, and the rows of the tables of others. */
    void checkRows() {
        awaitIncompleteRows();
        Map<FleetHistory.Key, Row> slots = null;
        for (NodeRun process : world.running()) {
            List<FleetTable> declared = fleet.tables(process.machine());
            fleet.history.forEachMissing(
                    FleetView.of(process, declared),
                    write -> true,
                    (effect, what) -> fleet.findings.add(
                            effect.kind() == FleetHistory.Kind.DELETE ? Check.STAYS_DELETED : Check.NOTHING_LOST,
                            process.machine() + " " + what));
            checkTablesOfOthers(process, declared);
            if (declared.contains(FleetTable.SLOTS)) {
                Map<FleetHistory.Key, Row> here =
                        FleetView.of(process, List.of(FleetTable.SLOTS)).rows();
                here.keySet().removeIf(key -> !fleet.history.isCertain(key));
                if (slots != null && !slots.equals(here)) {
                    fleet.findings.add(Check.AGREEMENT, process.machine() + " has " + here + ", another node " + slots);
                }
                slots = here;
            }
        }
    }

    /** A peer that has applied versions out of order confirms rows only a minute later. Rows whose insert is lost stay incomplete. */
    private void awaitIncompleteRows() {
        long end = world.time.now() + PATIENCE.toNanos();
        while (world.time.now() < end
                && world.running().stream().anyMatch(process -> !process.node()
                        .query("SELECT 1 FROM __corrosion_incomplete LIMIT 1")
                        .isEmpty())) {
            world.run(Duration.ofSeconds(5));
        }
    }

    private void checkTablesOfOthers(NodeRun process, List<FleetTable> declared) {
        List<String> others = FleetApplication.AUDIT.tables(true).stream()
                .map(FleetTable::name)
                .filter(name ->
                        declared.stream().noneMatch(table -> table.name().equals(name)))
                .toList();
        FleetView view = FleetView.of(
                process,
                process.node().query("SELECT name FROM sqlite_schema").stream()
                        .map(row -> new FleetTable(String.valueOf(row.get(0)), List.of()))
                        .filter(table -> others.contains(table.name()))
                        .toList());
        view.tables().addAll(others); // a table that is not there counts as empty
        fleet.history.forEachMissing(
                view,
                write -> true,
                (effect, what) -> fleet.findings.add(Check.READABLE, process.machine() + " " + what));
    }

    void checkSynced() {
        eventually(
                Check.SYNCED,
                process -> process.node().status().activity().sync().synced() ? List.of() : List.of("is not synced"));
    }

    /** Lost inserts, rows that were lost in part or left out of a snapshot, and wrong clocks are reasons to warn; different schemas are none. */
    void checkWarnings() {
        boolean mayHaveLostRows = fleet.lostDisks() > 0 && fleet.history.uncertainRows() > 0;
        boolean hasWrongClocks = world.machines.stream().anyMatch(machine -> !machine.skew.isZero());
        eventually(Check.NO_WARNINGS, process -> process.node().status().warnings().stream()
                .filter(warning -> !hasWrongClocks || !warning.contains("check the clocks"))
                .filter(warning -> !warning.contains("-left-out-"))
                .filter(warning -> !warning.contains("inserted the same key"))
                .filter(warning -> !mayHaveLostRows || warning.contains("schema"))
                .toList());
    }

    void checkSpace() {
        List<Long> pages = world.running().stream()
                .map(process -> process.database().usedPages())
                .toList();
        if (Collections.max(pages) > MAX_SPACE_RATIO * Collections.min(pages) + SPARE_PAGES) {
            fleet.findings.add(Check.SPACE, "the nodes use " + pages + " pages");
        }
    }

    /** No tombstone stays, except those of a writer behind one of its versions that is lost. */
    void checkCollected() {
        eventually(Check.COLLECTED, process -> {
            Set<String> withGaps = process.node().status().versions().entrySet().stream()
                    .filter(actor -> actor.getValue().missing() > 0)
                    .map(actor -> actor.getKey().toString().replace("-", ""))
                    .collect(Collectors.toSet());
            return process.node().query("""
                            SELECT "table", site_id FROM corrosion_changes WHERE cl % 2 = 0
                            UNION SELECT tbl, lower(hex(a.actor)) FROM __corrosion_parked p
                            JOIN __corrosion_actor a ON a.id = p.actor WHERE cl % 2 = 0""").stream()
                    .filter(row -> !withGaps.contains(row.getString("site_id")))
                    .map(row -> "keeps tombstones of " + row.get(0))
                    .distinct()
                    .toList();
        });
    }

    /** A node that declares a table of the shop in another way is synced, and both say what is wrong. */
    void checkConflictReported(Machine shop, Machine rival) {
        eventually(Check.CONFLICT_REPORTED, process -> {
            NodeStatus status = process.node().status();
            boolean involved = process.machine() == shop || process.machine() == rival;
            boolean reported = Stream.concat(status.warnings().stream(), status.problems().stream())
                    .anyMatch(line -> line.contains("orders")
                            && line.contains(rival.toString())
                            && world.machines.stream()
                                    .anyMatch(other -> other != rival && line.contains(other.toString())));
            return involved && !reported ? List.of("does not name both nodes in " + status.warnings()) : List.of();
        });
        checkSynced();
    }

    /** Waits until no node has any of these defects. */
    private void eventually(Check check, Function<NodeRun, List<String>> defects) {
        long end = world.time.now() + PATIENCE.toNanos();
        for (NodeRun process : world.running()) {
            for (List<String> found = defects.apply(process); !found.isEmpty(); found = defects.apply(process)) {
                if (world.time.now() >= end) {
                    fleet.findings.add(check, process.machine() + ": " + found);
                    return;
                }
                world.run(Duration.ofSeconds(5));
            }
        }
    }
}
