package dev.corrosion.simulation.scenarios;

import dev.corrosion.ActorId;
import dev.corrosion.NodeStatus;
import dev.corrosion.Row;
import dev.corrosion.SubscriptionEvent;
import dev.corrosion.simulation.scenarios.FleetFindings.Check;
import dev.corrosion.simulation.scenarios.FleetHistory.Write;
import dev.corrosion.simulation.simulator.Invariant;
import dev.corrosion.simulation.simulator.NodeRun;
import dev.corrosion.simulation.simulator.World;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** Checks what applications see during a run: by queries after each commit, by a subscription, and in the status. */
final class FleetObservers implements Invariant {

    private static final String OUT_OF_ORDER = "corrosion.versions.out.of.order";
    private static final Duration READINESS_PROBE = Duration.ofMillis(100);

    /** Documented wait for a missing version. Not the constant of the node, which is what is checked. */
    private static final Duration PATIENCE = Duration.ofSeconds(15);

    private final Fleet fleet;
    private final World world;
    private final FleetHistory history;
    private final Map<NodeRun, FleetView> lastViews = new HashMap<>();
    private final Map<NodeRun, Long> holdingSince = new HashMap<>();
    private boolean orderGivenUp;
    private int stops;

    FleetObservers(Fleet fleet) {
        this.fleet = fleet;
        this.world = fleet.world;
        this.history = fleet.history;
    }

    /** Returns whether any node has applied versions out of order, which it then passes on. */
    boolean isOrderGivenUp() {
        return orderGivenUp;
    }

    /**
     * The first node that gives up order must have held versions back for {@link #PATIENCE} without a break. The other
     * bounds of docs/internals/anti-entropy.md are out of the reach of a fleet.
     * Later nodes may have taken over what the first has applied.
     */
    private void checkPatience(NodeRun process) {
        if (orderGivenUp) {
            return;
        }
        NodeStatus status = process.node().status();
        long now = world.time.now();
        if (status.counters().getOrDefault(OUT_OF_ORDER, 0L) > 0) {
            orderGivenUp = true;
            Duration held = Duration.ofNanos(now - holdingSince.getOrDefault(process, now));
            if (held.compareTo(PATIENCE) < 0) {
                fleet.findings.add(
                        Check.ORDER_KEPT, process.machine() + " gives up order after " + held.toMillis() + " ms");
            }
        } else if (status.activity().queues().stream()
                .anyMatch(queue -> queue.name().equals("holdback") && queue.length() > 0)) {
            holdingSince.putIfAbsent(process, now);
        } else {
            holdingSince.remove(process);
        }
    }

    @Override
    public void started(NodeRun process) {
        List<FleetTable> tables = fleet.tables(process.machine());
        if (!tables.isEmpty()) {
            subscribe(process, tables.get(world.random.nextInt(tables.size())));
            committed(process);
            awaitSynced(process, heldByAllOthers(process), stops);
        }
    }

    @Override
    public void stopping(NodeRun process) {
        holdingSince.remove(process);
        lastViews.remove(process);
        stops++;
    }

    @Override
    public void committed(NodeRun process) {
        checkPatience(process);
        FleetView view = FleetView.of(process, fleet.tables(process.machine()));
        if (!view.equals(lastViews.put(process, view))) {
            String reader = "a query on " + process.machine();
            view.rows().forEach((key, row) -> checkWhole(reader, key, row));
            checkOrder(reader, view);
        }
    }

    private void subscribe(NodeRun process, FleetTable table) {
        String reader = "a subscriber on " + process.machine();
        FleetView view = new FleetView(Set.of(table.name()), new LinkedHashMap<>());
        Consumer<Row> put = row -> {
            FleetHistory.Key key = new FleetHistory.Key(table.name(), row.getLong("id"));
            checkWhole(reader, key, row);
            view.rows().put(key, row);
        };
        process.node()
                .subscribe(table.select())
                .subscribe(
                        sent -> {
                            SubscriptionEvent event = world.plantedBug().event(process, sent);
                            if (event instanceof SubscriptionEvent.RowSnapshot snapshot) {
                                put.accept(snapshot.row());
                            } else if (event instanceof SubscriptionEvent.RowChange change) {
                                if (change.type() == SubscriptionEvent.Type.DELETE) {
                                    view.rows()
                                            .remove(new FleetHistory.Key(
                                                    table.name(), change.row().getLong("id")));
                                } else {
                                    put.accept(change.row());
                                }
                                if (change.last()) {
                                    checkOrder(reader, view);
                                }
                            }
                        },
                        failure -> world.failed(process.machine(), failure));
    }

    private void checkWhole(String reader, FleetHistory.Key key, Row row) {
        if (!history.isWhole(key.table(), row)) {
            fleet.findings.add(Check.WHOLE_ROWS, reader + " sees " + row + " in " + key.table());
        }
    }

    /** Whoever sees a value of a transaction must see the rest of it, and the earlier ones of its writer. */
    private void checkOrder(String reader, FleetView view) {
        Map<ActorId, Long> latest = new HashMap<>();
        view.rows().forEach((key, row) -> {
            // The key stands for the insert only where no later write can have brought the row.
            int first = key.table().equals(FleetTable.FLAGS.name()) ? 0 : 1;
            for (int i = first; i < row.columns().size(); i++) {
                Write write = row.get(i) instanceof Long value ? history.writerOf(value) : null;
                if (write != null) {
                    latest.merge(write.actor(), write.number(), Math::max);
                }
            }
        });
        history.forEachMissing(
                view, write -> write.number() <= latest.getOrDefault(write.actor(), 0L), (effect, what) -> {
                    if (!fleet.findings.all().containsKey(Check.WRITER_ORDER) && !isOrderGivenUp()) {
                        fleet.findings.add(
                                Check.WRITER_ORDER,
                                reader + " sees writes " + new TreeSet<>(latest.values()) + " and " + what);
                    }
                });
    }

    /** Returns the writes that a node gets from whichever member it compares with first. */
    private Predicate<Write> heldByAllOthers(NodeRun process) {
        List<Map<ActorId, NodeStatus.Versions>> others = world.running().stream()
                .filter(other -> other != process)
                .map(other -> other.node().status().versions())
                .toList();
        boolean allRun = others.size() == world.machines.size() - 1;
        return write -> allRun && others.stream().allMatch(write::isIn);
    }

    /** @param stopsBefore the check ends when any node stops, which may return with less than it had */
    private void awaitSynced(NodeRun process, Predicate<Write> due, int stopsBefore) {
        process.schedule(READINESS_PROBE, () -> {
            if (stops != stopsBefore || world.machines.size() == 1) {
                return;
            }
            if (!process.node().status().activity().sync().synced()) {
                awaitSynced(process, due, stopsBefore);
            } else if (!isOrderGivenUp()) {
                history.forEachMissing(
                        FleetView.of(process, fleet.tables(process.machine())),
                        due,
                        (effect, what) ->
                                fleet.findings.add(Check.SYNCED, process.machine() + " is synced and " + what));
            }
        });
    }
}
