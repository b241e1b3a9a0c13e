package dev.corrosion.simulation.invariants;

import dev.corrosion.ActorId;
import dev.corrosion.Member;
import dev.corrosion.NodeStatus;
import dev.corrosion.ledger.RangeSet;
import dev.corrosion.ledger.VersionRange;
import dev.corrosion.simulation.simulator.NodeRun;
import dev.corrosion.simulation.simulator.World;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Checks whether all nodes hold the same versions, without gaps, and each sees all the others (E3). */
public final class Agreement {

    /** Interval of the checks, which are expensive. */
    private static final long INTERVAL_NANOS = 250_000_000;

    private final World world;
    private long nextCheck;
    private String obstacle = "not checked";

    public Agreement(World world) {
        this.world = world;
    }

    public boolean isReached() {
        if (world.time.now() < nextCheck) {
            return false;
        }
        nextCheck = world.time.now() + INTERVAL_NANOS;
        obstacle = observe();
        return obstacle.isEmpty();
    }

    public String obstacle() {
        return obstacle;
    }

    private String observe() {
        List<NodeRun> running = world.running();
        if (running.size() < world.machines.size()) {
            return "not all nodes run";
        }
        if (!world.history.isSettled()) {
            return "not all writes are on a disk";
        }
        return among(running);
    }

    /** Returns what keeps these nodes from agreeing as a cluster; empty if they do. */
    public static String among(List<NodeRun> running) {
        Map<ActorId, RangeSet> all = new TreeMap<>();
        for (NodeRun process : running) {
            NodeStatus status = process.node().status();
            long present = status.members().stream()
                    .filter(member -> member.state() == Member.State.ALIVE)
                    .count();
            if (present != running.size() - 1) {
                return process.machine() + " sees " + status.members();
            }
            if (!status.problems().isEmpty()) {
                return process.machine() + " has problems: " + status.problems();
            }
            held(status).forEach((actor, versions) -> all.merge(actor, versions, RangeSet::plus));
        }
        for (NodeRun process : running) {
            String obstacle = obstacle(process, all);
            if (!obstacle.isEmpty()) {
                return obstacle;
            }
        }
        return "";
    }

    /** Returns what a node lacks of the versions that others hold. Versions that no node holds any more are ignored. */
    private static String obstacle(NodeRun process, Map<ActorId, RangeSet> all) {
        Map<ActorId, RangeSet> mine = held(process.node().status());
        for (Map.Entry<ActorId, RangeSet> entry : all.entrySet()) {
            RangeSet missing = entry.getValue().minus(mine.getOrDefault(entry.getKey(), RangeSet.EMPTY));
            if (!missing.isEmpty()) {
                return process.machine() + " lacks " + missing + " of " + entry.getKey();
            }
        }
        return "";
    }

    private static Map<ActorId, RangeSet> held(NodeStatus status) {
        Map<ActorId, RangeSet> held = new TreeMap<>();
        status.versions().forEach((actor, versions) -> {
            RangeSet gaps = RangeSet.of(versions.gaps().stream()
                    .map(gap -> new VersionRange(gap.first(), gap.last()))
                    .toList());
            held.put(actor, gaps.complement(versions.head()));
        });
        return held;
    }
}
