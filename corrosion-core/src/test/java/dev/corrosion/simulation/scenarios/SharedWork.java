package dev.corrosion.simulation.scenarios;

import dev.corrosion.Row;
import dev.corrosion.Statement;
import dev.corrosion.SubscriptionEvent;
import dev.corrosion.WriteResult;
import dev.corrosion.delivery.DeliveryNode;
import dev.corrosion.delivery.DeliveryOptions;
import dev.corrosion.delivery.DeliveryTables;
import dev.corrosion.delivery.RowDelivery;
import dev.corrosion.delivery.SharedDelivery;
import dev.corrosion.simulation.simulator.Invariant;
import dev.corrosion.simulation.simulator.Machine;
import dev.corrosion.simulation.simulator.NodeRun;
import dev.corrosion.simulation.simulator.SimulatedDeliveryNode;
import dev.corrosion.simulation.simulator.World;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * An application with an instance on each machine. They write orders, and share the work of shipping them. Counts how often
 * each order is shipped.
 */
final class SharedWork implements Invariant {

    static final String SCHEMA = World.SCHEMA + DeliveryTables.SCHEMA;

    static final Statement ORDERS = Statement.of("SELECT id, owner FROM account WHERE balance IS NULL");

    /** Query of a later release, with the same result. */
    static final Statement LATER = Statement.of("SELECT id, owner FROM account WHERE balance IS NULL AND id > 0");

    private static final Duration JOIN_TIMEOUT = Duration.ofSeconds(10);
    private static final int MAX_CALL_MILLIS = 20;

    /** Time after which an instance has stored an order that has left. */
    private static final long STORED_NANOS = Duration.ofSeconds(15).toNanos();

    /** Bug of an instance that a test plants. */
    enum Bug {
        NONE,
        /** It reports a row as handled when it begins, and takes long. */
        EARLY_SUCCESS,
        /** It does not store what it has handled. */
        NO_MARKS
    }

    private final World world;
    private final Random random;
    private final Bug bug;
    private final Map<NodeRun, SharedDelivery> instances = new LinkedHashMap<>();
    private final Map<String, Integer> calls = new TreeMap<>();
    private final Set<String> shipped = new HashSet<>();

    /** Orders that each instance has seen entering the result. A crash takes those with it that need not be stored yet. */
    private final Map<NodeRun, Set<Long>> seen = new LinkedHashMap<>();

    private final Set<NodeRun> ended = new HashSet<>();
    private final Map<Long, Long> leftAt = new TreeMap<>();
    private final Set<Long> inserted = new HashSet<>();
    private boolean writing;
    private int orders;

    /** Query of the instances that are started from now on. */
    Statement query = ORDERS;

    /** Share of writes that change an existing order instead of adding one. */
    double changes = 0.2;

    /** Share of new orders that leave the result within two seconds, by an update or a deletion. */
    double passing;

    /** Whether a call takes its order out of the result, as the manual advises. */
    boolean closes;

    int maxCallMillis = MAX_CALL_MILLIS;

    /** Share of calls that fail. */
    double failing;

    /** Time by which the subscription to the marks is behind the database. */
    Duration marksLag = Duration.ZERO;

    SharedWork(World world, Bug bug) {
        this.world = world;
        this.bug = bug;
        this.random = new Random(world.random.nextLong());
        world.machines.forEach(machine -> machine.schema = SCHEMA);
        world.watch(this);
    }

    @Override
    public void started(NodeRun process) {
        DeliveryNode node = bug == Bug.NO_MARKS ? new ForgetfulNode(world, process) : new WatchedNode(process);
        DeliveryOptions options = new DeliveryOptions(
                "shipping",
                query,
                List.of("id"),
                2,
                10,
                Duration.ofSeconds(1),
                Duration.ofMinutes(1),
                JOIN_TIMEOUT,
                "",
                DeliveryOptions.Kind.ALL_ROWS);
        instances.put(
                process,
                SharedDelivery.start(node, options, List.of("id", "owner"), delivery -> ship(process, delivery)));
    }

    private final class WatchedNode extends SimulatedDeliveryNode {

        private final Set<Long> entered = new TreeSet<>();
        private final NodeRun process;

        WatchedNode(NodeRun process) {
            super(world, process);
            this.process = process;
            seen.put(process, entered);
        }

        @Override
        public Flux<SubscriptionEvent> subscribe(Statement statement) {
            Flux<SubscriptionEvent> events = super.subscribe(statement);
            if (!marksLag.isZero() && statement.sql().contains("FROM corrosion_deliveries")) {
                return events.flatMapSequential(
                        event -> Mono.create(sink -> process.schedule(marksLag, () -> sink.success(event))));
            }
            return statement.equals(ORDERS) || statement.equals(LATER) ? events.doOnNext(this::see) : events;
        }

        private void see(SubscriptionEvent event) {
            if (event instanceof SubscriptionEvent.RowSnapshot first) {
                entered.add(first.row().getLong("id"));
            } else if (event instanceof SubscriptionEvent.RowChange change) {
                entered.add(change.row().getLong("id"));
                if (change.type() == SubscriptionEvent.Type.DELETE) {
                    leftAt.put(change.row().getLong("id"), world.time.now());
                }
            }
        }
    }

    private static final class ForgetfulNode extends SimulatedDeliveryNode {

        ForgetfulNode(World world, NodeRun process) {
            super(world, process);
        }

        @Override
        public CompletionStage<WriteResult> write(List<Statement> statements) {
            List<Statement> others = statements.stream()
                    .filter(statement -> !statement.sql().startsWith("INSERT INTO corrosion_deliveries"))
                    .toList();
            return others.isEmpty()
                    ? CompletableFuture.completedFuture(new WriteResult(id(), 0, List.of()))
                    : super.write(others);
        }
    }

    @Override
    public void stopped(NodeRun process) {
        instances.remove(process);
        Set<Long> entered = seen.get(process);
        if (entered != null && !ended.contains(process)) {
            long now = world.time.now();
            entered.removeIf(id -> leftAt.getOrDefault(id, now) + STORED_NANOS > now);
        }
    }

    private CompletionStage<?> ship(NodeRun process, RowDelivery order) {
        CompletableFuture<Boolean> done = new CompletableFuture<>();
        if (bug == Bug.EARLY_SUCCESS) {
            done.complete(true);
        }
        int millis = 1 + random.nextInt(order.type() == SubscriptionEvent.Type.DELETE ? 1 : maxCallMillis);
        process.schedule(Duration.ofMillis(bug == Bug.EARLY_SUCCESS ? 100L * millis : millis), () -> {
            if (failing > 0 && random.nextDouble() < failing) {
                done.completeExceptionally(new IllegalStateException("no lorry"));
                return;
            }
            if (order.type() == SubscriptionEvent.Type.INSERT) {
                inserted.add(order.row().getLong("id"));
                if (closes) {
                    takeOut(process, order.row().getLong("id"));
                }
            }
            world.log.note(process.machine() + " ships " + order.id());
            calls.merge(order.id(), 1, Integer::sum);
            shipped.add(text(order.row()));
            done.complete(true);
        });
        return done;
    }

    @SuppressWarnings("FutureReturnValueIgnored") // otherwise it stays
    private void takeOut(NodeRun process, long id) {
        String sql = id % 2 == 0 ? "UPDATE account SET balance = 0 WHERE id = ?" : "DELETE FROM account WHERE id = ?";
        process.node().write(List.of(Statement.of(sql, id)));
    }

    private static String text(Row order) {
        return order.get("id") + " " + order.get("owner");
    }

    /** Writes orders at this interval, on any running machine. */
    void write(Duration interval) {
        writing = true;
        next(interval);
    }

    @SuppressWarnings("FutureReturnValueIgnored") // what was not written need not be shipped
    private void next(Duration interval) {
        world.time.in(interval, () -> {
            if (!writing) {
                return;
            }
            List<NodeRun> running = world.running();
            if (!running.isEmpty()) {
                NodeRun process = running.get(random.nextInt(running.size()));
                boolean isNew = orders == 0 || random.nextDouble() >= changes;
                int id = isNew ? ++orders : 1 + random.nextInt(orders);
                process.node()
                        .write(List.of(Statement.of(
                                "INSERT INTO account (id, owner) VALUES (?, ?) ON CONFLICT DO UPDATE SET owner ="
                                        + " excluded.owner",
                                id,
                                "customer " + random.nextInt(1_000_000))));
                if (isNew && passing > 0 && random.nextDouble() < passing) {
                    process.schedule(Duration.ofMillis(1L << random.nextInt(12)), () -> takeOut(process, id));
                }
            }
            next(interval);
        });
    }

    void stopWriting() {
        writing = false;
    }

    /** Stops the instance of a machine, then its node. */
    @SuppressWarnings("FutureReturnValueIgnored") // stopping does not fail
    void leave(Machine machine) {
        SharedDelivery instance = instances.get(machine.process());
        if (instance == null) {
            machine.leave();
        } else {
            NodeRun process = machine.process();
            instance.stop().thenRun(() -> {
                ended.add(process);
                machine.leave();
            });
        }
    }

    /** Ends all instances; the nodes keep running. */
    void stopSharing() {
        instances.values().forEach(SharedDelivery::close);
    }

    int orders() {
        return orders;
    }

    /** Returns the number of calls that repeated an earlier one. */
    int repeated() {
        return calls.values().stream().mapToInt(times -> times - 1).sum();
    }

    @Override
    public String toString() {
        return String.format(
                "%d orders, %d calls, %d of them repeated",
                orders, calls.values().stream().mapToInt(times -> times).sum(), repeated());
    }

    /** Returns the orders whose present state has not been shipped, and those that were seen and neither inserted nor listed. */
    List<String> lost() {
        List<NodeRun> running = world.running();
        NodeRun process = running.get(running.size() - 1);
        Set<Long> missed = new TreeSet<>();
        seen.values().forEach(missed::addAll);
        missed.removeAll(inserted);
        process.node()
                .query(Statement.of("SELECT row_key + 0 AS id FROM corrosion_failed_deliveries WHERE retry = 0"))
                .forEach(row -> missed.remove(row.getLong("id")));
        List<String> lost = new ArrayList<>();
        for (Row order : process.node().query(ORDERS)) {
            if (!shipped.contains(text(order))) {
                missed.remove(order.getLong("id"));
                lost.add(text(order));
            }
        }
        missed.forEach(id -> lost.add(id + " was seen"));
        return lost;
    }
}
