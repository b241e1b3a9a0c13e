package dev.corrosion.simulation.simulator;

import dev.corrosion.Statement;
import dev.corrosion.WriteResult;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** Simulated applications, each of which writes to its node at random intervals. */
public final class Workload {

    static final int GROUPS = 12;
    public static final int PARTS = 3;
    private static final int ACCOUNTS = 40;
    private static final int TAGS = 15;
    private static final int LARGE_ROWS = 150;

    /** Is told the machine on which a write has just returned. */
    public Consumer<Machine> onReturn = machine -> {};

    private final World world;
    private final Random random;
    private boolean stopped;
    private long token;

    public Workload(World world) {
        this.world = world;
        this.random = new Random(world.random.nextLong());
    }

    public void start() {
        world.machines.forEach(this::next);
    }

    public void stop() {
        stopped = true;
    }

    public boolean isStopped() {
        return stopped;
    }

    void next(Machine machine) {
        long mean = world.settings().pause().toNanos();
        world.time.in(Duration.ofNanos(mean / 2 + random.nextLong(mean)), () -> {
            if (!stopped) {
                write(machine);
                next(machine);
            }
        });
    }

    private void write(Machine machine) {
        write(machine, statements());
    }

    /** Writes to the node of a machine, if one is running. */
    public void write(Machine machine, List<Statement> statements) {
        write(machine, statements, written -> {});
    }

    @SuppressWarnings("FutureReturnValueIgnored") // both outcomes are handled
    void write(Machine machine, List<Statement> statements, Consumer<History.Written> onCommit) {
        NodeRun process = machine.running();
        if (process == null || machine.pausedUntil > world.time.now()) {
            return;
        }
        CompletableFuture<WriteResult> answer = process.node().write(statements);
        // The history needs each commit, also one whose answer never comes.
        CompletableFuture<?> recorded = answer.isDone()
                ? answer
                : process.database().lastWrite().thenRun(() -> committed(process)
                        .ifPresent(onCommit));
        answer.thenCompose(result -> recorded.thenApply(done -> result)).whenComplete((result, failure) -> {
            if (process.isDead()) {
                return;
            }
            if (failure == null) {
                world.history.returned(result);
                onReturn.accept(machine);
            } else {
                world.history.refused(failure);
            }
        });
    }

    private Optional<History.Written> committed(NodeRun process) {
        WriteResult result = new WriteResult(process.node().actorId(), process.versionOfLastCommit(), List.of());
        return world.history.committed(process, world.plantedBug().acknowledged(process, result));
    }

    private List<Statement> statements() {
        int kind = random.nextInt(100);
        if (kind < 30) {
            return List.of(Statement.of(
                    "INSERT INTO account (id, owner, balance) VALUES (?, ?, ?) ON CONFLICT DO UPDATE SET owner ="
                            + " excluded.owner, balance = excluded.balance",
                    random.nextInt(ACCOUNTS),
                    unique(),
                    random.nextInt(5)));
        } else if (kind < 50) {
            return List.of(Statement.of(
                    "UPDATE account SET balance = ? WHERE id = ?", random.nextInt(5), random.nextInt(ACCOUNTS)));
        } else if (kind < 60) {
            return List.of(Statement.of("DELETE FROM account WHERE id = ?", random.nextInt(ACCOUNTS)));
        } else if (kind < 80) {
            return group(unique());
        } else if (kind < 85) {
            return List.of(Statement.of("DELETE FROM pair WHERE grp = ?", random.nextInt(GROUPS)));
        } else if (kind < 92) {
            return List.of(Statement.of(
                    "INSERT OR REPLACE INTO tag (name, weight, owner) VALUES (?, ?, ?)",
                    "tag" + random.nextInt(TAGS),
                    random.nextInt(3) / 2.0,
                    unique()));
        } else if (kind < 99) {
            return List.of(Statement.of(
                    "DELETE FROM tag WHERE name IN (?, ?)",
                    "tag" + random.nextInt(TAGS),
                    "tag" + random.nextInt(TAGS)));
        }
        return large(unique());
    }

    /** Gives all rows of a group the same token, so that a partially visible transaction is detected. */
    private List<Statement> group(String token) {
        int group = random.nextInt(GROUPS);
        List<Statement> statements = new ArrayList<>();
        for (int part = 0; part < PARTS; part++) {
            statements.add(Statement.of(
                    "INSERT INTO pair VALUES (?, ?, ?) ON CONFLICT DO UPDATE SET token = excluded.token",
                    group,
                    part,
                    token));
        }
        return statements;
    }

    /** Returns a transaction that is too large for a broadcast, and is fetched in several frames. */
    private List<Statement> large(String owner) {
        List<Statement> statements = new ArrayList<>(group(owner));
        for (int i = 0; i < LARGE_ROWS; i++) {
            statements.add(Statement.of(
                    "INSERT INTO account (id, owner, balance, note) VALUES (?, ?, 0, zeroblob(1000)) ON CONFLICT DO"
                            + " UPDATE SET note = zeroblob(1001), owner = excluded.owner",
                    1000 + i,
                    owner));
        }
        return statements;
    }

    private String unique() {
        return "w" + token++;
    }
}
