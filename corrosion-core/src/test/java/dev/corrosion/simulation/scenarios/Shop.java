package dev.corrosion.simulation.scenarios;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.MembershipOptions;
import dev.corrosion.Statement;
import dev.corrosion.named.ExistingTables;
import dev.corrosion.simulation.simulator.Machine;
import dev.corrosion.simulation.simulator.NodeRun;
import dev.corrosion.simulation.simulator.World;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Two instances of an application that can have a named database, and an agent without tables, which is their seed node. */
final class Shop implements AutoCloseable {

    static final String NAME = "shop";
    static final Duration RETENTION = Duration.ofMinutes(10);

    private static final Duration LIMIT = Duration.ofMinutes(2);

    final WithheldVersions withheld = new WithheldVersions();
    final ScriptedCluster cluster;
    final World world;
    final Machine agent;
    final Machine a;
    final Machine b;

    Shop(Path directory, String schema) {
        cluster = new ScriptedCluster(directory, Duration.ofHours(1), withheld);
        world = cluster.world;
        world.membership = MembershipOptions.builder().retention(RETENTION).build();
        agent = cluster.a;
        a = cluster.b;
        b = cluster.c;
        agent.seeds = List.of();
        agent.schema = "";
        for (Machine instance : List.of(a, b)) {
            instance.name = NAME;
            instance.schema = schema;
            instance.seeds = List.of("127.0.0.1:" + agent.address.getPort());
            instance.patience = Duration.ofSeconds(10);
        }
    }

    /** Starts or restarts machines with the global database only. */
    void startGlobal(Machine... machines) {
        for (Machine machine : machines) {
            cluster.stop(machine);
            machine.database = null;
            machine.start();
        }
        run(2);
    }

    /** Starts or restarts a machine with its named database, and does not wait for that. */
    void begin(Machine machine, ExistingTables existingTables) {
        cluster.stop(machine);
        machine.database = Objects.requireNonNullElse(machine.database, NAME);
        machine.existingTables = existingTables;
        machine.start();
    }

    /** Waits for the end of a start, and returns its error. */
    @Nullable String outcome(Machine machine) {
        assertThat(world.runUntil(
                        () -> machine.running() == null || machine.named().isReady(), LIMIT))
                .as("end of the start of %s", machine)
                .isTrue();
        Exception failure = machine.named().failure();
        return failure == null ? null : failure.getMessage();
    }

    void start(Machine machine, ExistingTables existingTables) {
        begin(machine, existingTables);
        assertThat(outcome(machine)).isNull();
    }

    String refusal(Machine machine, ExistingTables existingTables) {
        begin(machine, existingTables);
        return Objects.requireNonNull(outcome(machine), "the start has succeeded");
    }

    void run(int seconds) {
        world.run(Duration.ofSeconds(seconds));
    }

    /** Writes to the named database. */
    void write(Machine machine, String sql) {
        var result = machine.named().process().node().write(List.of(Statement.of(sql)));
        world.runUntil(result::isDone, LIMIT);
        assertThat(result).isCompleted();
        run(1);
    }

    /** Returns the first column of a result from the named database. */
    static List<String> read(Machine machine, String sql) {
        return read(machine.named().process(), sql);
    }

    static List<String> read(NodeRun process, String sql) {
        return process.node().query(sql).stream()
                .map(row -> String.valueOf(row.get(0)))
                .toList();
    }

    static List<String> warnings(Machine machine) {
        return machine.named().process().node().status().warnings();
    }

    /** Returns the IDs with which an advice ends. */
    static List<String> forgotten(String advice) {
        return List.of(advice.replaceFirst(".*corrosion.database.forget=", "").split(",", -1));
    }

    /** Returns a time that is some seconds ahead, for a column that lets rows expire. */
    long in(int seconds) {
        return world.time.clock(Duration.ofSeconds(seconds)).millis();
    }

    @Override
    public void close() {
        cluster.close();
    }
}
