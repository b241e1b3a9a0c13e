package dev.corrosion.simulation.scenarios;

import dev.corrosion.CorrosionOptions;
import dev.corrosion.Row;
import dev.corrosion.Statement;
import dev.corrosion.SubscriptionEvent;
import dev.corrosion.WriteResult;
import dev.corrosion.delivery.ApplicationDelivery;
import dev.corrosion.delivery.DeliveryOptions;
import dev.corrosion.delivery.RowDelivery;
import dev.corrosion.node.SimulatedNode;
import dev.corrosion.simulation.simulator.Machine;
import dev.corrosion.simulation.simulator.NodeRun;
import dev.corrosion.simulation.simulator.PlantedBug;
import dev.corrosion.simulation.simulator.Settings;
import dev.corrosion.simulation.simulator.SimulatedDeliveryNode;
import dev.corrosion.simulation.simulator.World;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import reactor.core.publisher.Flux;

/** Three machines on which a test starts listeners named mailer, and the calls that they have completed. */
final class Mailers implements AutoCloseable {

    final World world;

    /** Group or parameter of the instance, kind of the change, and the first two columns. */
    final List<String> calls = new ArrayList<>();

    final List<Row> rows = new ArrayList<>();

    /** What the listeners have that are started from now on. */
    Statement query = SharedWork.ORDERS;

    List<String> columns = List.of("id", "owner");
    DeliveryOptions.Kind kind = DeliveryOptions.Kind.ALL_ROWS;

    Duration callTime = Duration.ofMillis(200);
    boolean isFailing;

    /** Whether a call deletes the row that it gets as an INSERT, as the sender of an outbox does. */
    boolean deletes;

    /** Seconds for which a listener on the first machine waits for another node. */
    private int joinTimeout;

    /** Texts of the statements that listeners have written. */
    final Set<String> written = new HashSet<>();

    /** Machine whose listener sees no change of the result, as if each had reached it together with its reversal. */
    int blind = -1;

    private final Map<Integer, ApplicationDelivery> running = new HashMap<>();

    Mailers(Path directory) {
        this(directory, 1);
    }

    Mailers(Path directory, long seed) {
        Settings settings = new Settings(
                3,
                1,
                Duration.ZERO,
                Duration.ZERO,
                Duration.ofHours(24),
                Duration.ofSeconds(5),
                Duration.ofHours(1),
                Long.MAX_VALUE - 1,
                SimulatedNode.SNAPSHOT_BYTES,
                0,
                CorrosionOptions.DEFAULT_MAX_BYTES_PER_SECOND,
                0);
        world = new World(seed, settings, directory, PlantedBug.NONE, null);
        world.machines.forEach(machine -> machine.schema = SharedWork.SCHEMA);
        machine(0).seeds = List.of();
        machine(0).start();
    }

    Machine machine(int number) {
        return world.machines.get(number);
    }

    /** Gives the first machine seed nodes that do not answer, for which its next listener waits 10 s. */
    void awaitSilentSeeds() {
        joinTimeout = 10;
        if (machine(0).seeds != null) {
            machine(0).crash(1);
            machine(0).seeds = null;
        }
    }

    ApplicationDelivery start(int number, String group) {
        machine(number).start();
        NodeRun process = machine(number).process();
        DeliveryOptions options = new DeliveryOptions(
                "mailer",
                query,
                columns.subList(0, 1),
                1,
                3,
                Duration.ofSeconds(1),
                Duration.ofSeconds(1),
                Duration.ofSeconds(number == 0 ? joinTimeout : 10),
                group,
                kind);
        SimulatedDeliveryNode node = new SimulatedDeliveryNode(world, process) {
            @Override
            public CompletionStage<WriteResult> write(List<Statement> statements) {
                statements.forEach(statement -> written.add(statement.sql()));
                return super.write(statements);
            }

            @Override
            public Flux<SubscriptionEvent> subscribe(Statement statement) {
                return super.subscribe(statement).filter(event -> number != blind || !statement.equals(query));
            }
        };
        String caller = query.parameters().isEmpty() || kind == DeliveryOptions.Kind.RUNS
                ? group
                : String.valueOf(query.parameters().get(0));
        ApplicationDelivery delivery =
                ApplicationDelivery.start(node, options, columns, row -> call(process, caller, row));
        running.put(number, delivery);
        return delivery;
    }

    @SuppressWarnings("FutureReturnValueIgnored") // otherwise the row stays
    private CompletionStage<?> call(NodeRun process, String group, RowDelivery row) {
        CompletableFuture<Boolean> done = new CompletableFuture<>();
        process.schedule(callTime, () -> {
            if (isFailing) {
                done.completeExceptionally(new IllegalStateException("no mail server"));
            } else {
                calls.add((group + " " + row.type() + " " + row.key() + " "
                                + row.row().get(1))
                        .strip());
                rows.add(row.row());
                if (deletes && row.type() == SubscriptionEvent.Type.INSERT) {
                    process.node().write(List.of(Statement.of("DELETE FROM account WHERE id = " + row.key())));
                }
                done.complete(true);
            }
        });
        return done;
    }

    /** Stops a listener in order; its node keeps running. */
    void stop(int number) {
        await(Objects.requireNonNull(running.remove(number)).stop());
    }

    void await(CompletionStage<?> stage) {
        if (!world.runUntil(stage.toCompletableFuture()::isDone, Duration.ofMinutes(1))) {
            throw new AssertionError("not done after a minute");
        }
    }

    void run(int seconds) {
        world.run(Duration.ofSeconds(seconds));
    }

    /** Writes on the first machine, slowly enough for its listener to see each state. */
    void write(String... statements) {
        for (String sql : statements) {
            world.write(machine(0), sql);
            world.run(Duration.ofMillis(30));
        }
    }

    void pay(int first, int last) {
        write("WITH RECURSIVE n(i) AS (SELECT " + first + " UNION ALL SELECT i + 1 FROM n WHERE i < " + last
                + ") INSERT INTO account (id, owner) SELECT i, 'ann' FROM n");
    }

    void ship() {
        write("UPDATE account SET balance = 0");
    }

    /** Returns the orders of the INSERTs of these groups, sorted. */
    List<Integer> mailed(String groups) {
        return calls.stream()
                .filter(call -> call.matches("(" + groups + ") ?INSERT .*"))
                .map(call -> Integer.valueOf(call.replaceAll(".*INSERT|\\D", "")))
                .sorted()
                .toList();
    }

    static List<Integer> orders(int first, int last) {
        return IntStream.rangeClosed(first, last).boxed().toList();
    }

    List<String> select(String sql) {
        return machine(0).process().node().query(Statement.of(sql)).stream()
                .map(row -> String.valueOf(row.get(0)))
                .toList();
    }

    List<String> listed() {
        return select("SELECT concat_ws(' ', change, row_key, 'retry', retry) FROM corrosion_failed_deliveries");
    }

    @Override
    public void close() {
        world.close();
    }
}
