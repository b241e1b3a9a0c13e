package dev.corrosion.simulation.scenarios;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.CorrosionOptions;
import dev.corrosion.Statement;
import dev.corrosion.simulation.invariants.SameRows;
import dev.corrosion.simulation.simulator.LogsDisabled;
import dev.corrosion.simulation.simulator.Machine;
import dev.corrosion.simulation.simulator.NodeRun;
import dev.corrosion.simulation.simulator.PlantedBug;
import dev.corrosion.simulation.simulator.Settings;
import dev.corrosion.simulation.simulator.World;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Nodes that know many actors forget those of which nothing is left (G4), and rows stay deleted all the same. */
@ExtendWith(LogsDisabled.class)
class ForgottenActorsTest {

    private static final int MACHINES = 4;
    private static final int GONE = 1100;
    private static final Duration RETENTION = Duration.ofSeconds(5);

    private final World world;

    ForgottenActorsTest(@TempDir Path directory) {
        this.world = new World(
                5,
                new Settings(
                        MACHINES,
                        1,
                        Duration.ZERO,
                        Duration.ZERO,
                        RETENTION,
                        Duration.ofSeconds(1),
                        Duration.ofMinutes(5),
                        Long.MAX_VALUE - 1,
                        Long.MAX_VALUE,
                        0,
                        CorrosionOptions.DEFAULT_MAX_BYTES_PER_SECOND,
                        0),
                directory,
                PlantedBug.NONE,
                null);
    }

    @AfterEach
    void close() {
        world.close();
    }

    @Tag("long")
    @Test
    void rowDeletedBeforeActorsWereForgottenDoesNotComeBack() throws SQLException {
        Machine first = world.machines.get(0);
        Machine absent = world.machines.get(MACHINES - 1);
        first.start();
        world.run(Duration.ofSeconds(1));
        stop(first);
        addActors(first.file());
        world.machines.forEach(Machine::start);
        write(first, "INSERT INTO tag (name) VALUES ('deleted'), ('kept')");
        await("all know all actors and rows", () -> world.running().stream()
                .allMatch(process -> count(process, "__corrosion_heads") >= GONE && count(process, "tag") == 2));

        stop(absent);
        write(first, "DELETE FROM tag WHERE name = 'deleted'");
        await("the actors are forgotten", () -> world.running().stream()
                .allMatch(process -> count(process, "__corrosion_heads") <= MACHINES));
        assertThat(world.running()).allMatch(process -> count(process, "__corrosion_3_row") == 1);

        absent.start();
        await(
                "the absent node has missed nothing",
                () -> world.running().size() == MACHINES
                        && world.running().stream().allMatch(process -> count(process, "tag") == 1));
        write(absent, "INSERT INTO tag (name) VALUES ('new')");
        await("its writes arrive", () -> world.running().stream().allMatch(process -> count(process, "tag") == 2));
        world.run(RETENTION);
        new SameRows(World.KEYS).check(world);
    }

    private void stop(Machine machine) {
        machine.leave();
        await("has left", () -> machine.running() == null);
    }

    /** Adds actors whose versions have all been overwritten. */
    private static void addActors(Path database) throws SQLException {
        try (Connection connection = DriverManager.getConnection("jdbc:sqlite:" + database);
                PreparedStatement insert = connection.prepareStatement("INSERT INTO __corrosion_heads VALUES (?, 2)")) {
            connection.setAutoCommit(false);
            for (long i = 1; i <= GONE; i++) {
                insert.setBytes(1, ByteBuffer.allocate(16).putLong(i).putLong(i).array());
                insert.executeUpdate();
            }
            connection.commit();
        }
    }

    @SuppressWarnings("FutureReturnValueIgnored") // the test waits for the result
    private static void write(Machine machine, String sql) {
        machine.process().node().write(List.of(Statement.of(sql)));
    }

    private static long count(NodeRun process, String table) {
        return process.node().query("SELECT count(*) AS n FROM " + table).get(0).getLong("n");
    }

    private void await(String what, BooleanSupplier condition) {
        assertThat(world.runUntil(condition, Duration.ofMinutes(10))).as(what).isTrue();
    }
}
