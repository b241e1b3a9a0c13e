package dev.corrosion.simulation.simulator;

import dev.corrosion.CorrosionOptions;
import dev.corrosion.SchemaException;
import dev.corrosion.named.DatabaseLayout;
import dev.corrosion.named.NamedDatabase;
import dev.corrosion.named.NamedDatabaseException;
import dev.corrosion.named.NamedNode;
import dev.corrosion.node.SimulatedNode;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import reactor.core.Disposable;
import reactor.core.Disposables;

/** The named database of one process, which it starts after the global node as the starter does. */
public final class NamedRun {

    private final World world;
    private final Machine machine;
    private final Disposable.Swap start = Disposables.swap();
    private @Nullable NamedNode decisions;
    private @Nullable NodeRun run;
    private boolean isStarted;
    private @Nullable RuntimeException failure;

    NamedRun(World world, Machine machine) {
        this.world = world;
        this.machine = machine;
    }

    /** The schema of the machine is that of the named database. */
    static DatabaseLayout layout(Machine machine) {
        return new DatabaseLayout(machine.database, machine.database != null, folder -> List.of());
    }

    void start(NodeRun global, CorrosionOptions application) {
        String name = Objects.requireNonNull(machine.database);
        NamedDatabase database = new NamedDatabase(
                name,
                global.node().corrosion(),
                machine.existingTables,
                machine.forget,
                machine.patience,
                machine.failsAlone,
                new SimulatedScheduler(global),
                global.newRandom());
        NamedNode node =
                new NamedNode(database, layout(machine).named(application, name).port(machine.namedAddress.getPort()));
        NodeRun opening = new NodeRun(world, machine, machine.namedAddress);
        boolean isHeld = machine.isHeld;
        decisions = node;
        start.update(node.options()
                .flatMap(options -> {
                    world.log.note(machine + " opens " + name);
                    opening.followClockOf(global); // the clock may have been set while the start waited
                    SimulatedNode opened = machine.open(options, opening, node.registry());
                    run = opening;
                    world.started(opening);
                    return isHeld ? node.startInBackground(opened.corrosion()) : node.start(opened.corrosion());
                })
                .subscribe(null, this::failed, () -> isStarted = true));
    }

    /** An application whose start fails stops. */
    private void failed(Throwable thrown) {
        if (thrown instanceof NamedDatabaseException || thrown instanceof SchemaException) {
            world.log.note(machine + " fails to start " + machine.database);
            failure = (RuntimeException) thrown;
            machine.leave();
        } else {
            world.failed(machine, thrown);
        }
    }

    /** Returns the node, or null if it is not open. */
    @Nullable NodeRun running() {
        return run;
    }

    public NodeRun process() {
        return Objects.requireNonNull(run);
    }

    /** Returns whether the start is over, and the node answers. */
    public boolean isReady() {
        return isStarted && run != null && run.node().unavailable().isEmpty();
    }

    /** Returns the error with which the start has failed, or null. */
    public @Nullable RuntimeException failure() {
        return failure;
    }

    /** Leaves the cluster of the holders, stops, and then runs a task. */
    @SuppressWarnings("FutureReturnValueIgnored") // leaving does not fail
    void leave(Runnable then) {
        start.dispose();
        isStarted = false;
        NodeRun leaving = run;
        if (leaving == null) {
            then.run();
            return;
        }
        leaving.leave().thenRun(() -> {
            if (run == leaving) {
                world.stopping(leaving);
                leaving.stop();
                run = null;
                if (failure != null) {
                    Objects.requireNonNull(decisions).abandon();
                }
                world.stopped(leaving);
                then.run();
            }
        });
    }

    void crash(double kept) {
        NodeRun dying = run;
        if (dying != null) {
            world.stopping(dying);
            run = null;
            dying.crash(kept);
            world.stopped(dying);
        }
    }
}
