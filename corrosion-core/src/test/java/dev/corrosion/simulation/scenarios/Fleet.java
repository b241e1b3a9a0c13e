package dev.corrosion.simulation.scenarios;

import dev.corrosion.ActorId;
import dev.corrosion.NodeStatus;
import dev.corrosion.simulation.scenarios.FleetFindings.Check;
import dev.corrosion.simulation.simulator.Machine;
import dev.corrosion.simulation.simulator.World;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Applications on the machines of a world, and what their operators do: release, roll back, replace, cut off. */
final class Fleet {

    private record Deployment(FleetApplication application, boolean second) {}

    final World world;
    final FleetHistory history = new FleetHistory();
    final FleetFindings findings;

    private final Map<Machine, Deployment> deployments = new HashMap<>();
    private int lostDisks;

    /** Whether the applications also declare the {@link FleetTimedTables}. */
    boolean withOptions;

    Fleet(World world) {
        this.world = world;
        this.findings = new FleetFindings(world);
    }

    List<FleetTable> tables(Machine machine) {
        Deployment deployment = deployments.get(machine);
        return deployment == null ? List.of() : deployment.application().tables(deployment.second());
    }

    int lostDisks() {
        return lostDisks;
    }

    /** Starts a release on a machine whose node is not running. */
    void deploy(Machine machine, FleetApplication application, boolean second) {
        world.log.note(machine + " gets " + application + (second ? " 2" : " 1")
                + (machine.allowDestructive ? ", destructive" : ""));
        deployments.put(machine, new Deployment(application, second));
        machine.schema = application.schema(second) + (withOptions ? FleetTimedTables.schema(application, second) : "");
        try {
            machine.start();
        } catch (AssertionError e) {
            findings.add(Check.STARTS, e.getMessage() + ": " + e.getCause());
            machine.allowDestructive = true;
            machine.start();
        }
    }

    /** Restarts a machine with the other release of its application. */
    void switchRelease(Machine machine, boolean allowDestructive) {
        Deployment before = Objects.requireNonNull(deployments.get(machine));
        stop(machine);
        machine.allowDestructive = allowDestructive;
        deploy(machine, before.application(), !before.second());
    }

    /** Replaces a node by one with an empty disk. Writes that have not reached the others may be lost. */
    void replace(Machine machine) {
        stop(machine);
        world.log.note(machine + " loses its disk");
        List<Map<ActorId, NodeStatus.Versions>> others = world.running().stream()
                .map(process -> process.node().status())
                .filter(status -> status.activity().sync().synced())
                .map(NodeStatus::versions)
                .toList();
        // What the others have received counts as theirs only if no power failure can take it.
        world.running().forEach(process -> process.database().flushNow());
        for (FleetHistory.Write write : history.writes()) {
            boolean authorHasIt = world.running().stream()
                    .anyMatch(process -> process.node().actorId().equals(write.actor()));
            if (!authorHasIt && (others.isEmpty() || !others.stream().allMatch(write::isIn))) {
                write.effects().forEach(effect -> history.mayBeLost(effect.key()));
            }
        }
        lostDisks++;
        machine.wipe();
        machine.start();
    }

    /** Lets a node leave, and kills it if that takes too long. */
    void stop(Machine machine) {
        machine.leave();
        world.runUntil(() -> machine.running() == null, Duration.ofSeconds(1));
        machine.crash(1);
    }
}
