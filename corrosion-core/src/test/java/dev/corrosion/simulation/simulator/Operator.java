package dev.corrosion.simulation.simulator;

import java.time.Duration;

/** Simulated operator, who restarts nodes whose problems ask for it. */
public final class Operator {

    private static final Duration ROUND = Duration.ofSeconds(2);

    private final World world;
    private int calls;

    public Operator(World world) {
        this.world = world;
    }

    int calls() {
        return calls;
    }

    public void start() {
        world.time.in(ROUND, () -> {
            world.running().forEach(this::observe);
            start();
        });
    }

    private void observe(NodeRun process) {
        for (String problem : process.node().status().problems()) {
            Machine machine = process.machine();
            // The directory differs between runs, whose events must be equal.
            String directory = String.valueOf(machine.file().getParent());
            world.log.note("operator: " + machine + " " + problem.replace(directory, ""));
            if (problem.contains("Restart the application")) {
                calls++;
                machine.crash(1);
                machine.start();
                return;
            }
            if (problem.contains("Start it with an empty data directory")) {
                calls++;
                machine.crash(1);
                world.history.diskLost(machine);
                machine.wipe();
                machine.start();
                return;
            }
        }
    }
}
