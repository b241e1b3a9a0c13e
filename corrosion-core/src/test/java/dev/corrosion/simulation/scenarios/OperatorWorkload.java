package dev.corrosion.simulation.scenarios;

import dev.corrosion.Statement;
import dev.corrosion.WriteResult;
import dev.corrosion.simulation.scenarios.OperatorOracle.RowKey;
import dev.corrosion.simulation.simulator.NodeRun;
import dev.corrosion.simulation.simulator.World;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** Writes of the application in {@link Release}: orders, their outbox, and leases that are renewed or left to expire. */
final class OperatorWorkload {

    /**
     * Seconds by which a lease is renewed. Renewals are backdated, so that their column versions count as on a node of an earlier
     * release. Of concurrent ones, that with the later end thus wins whatever the clocks say.
     */
    private static final long TERM = 25;

    private static final long HOUR = 3600;
    private static final int MAX_RENEWED = 2;

    private final World world;
    private final Random random;
    private final OperatorOracle oracle;
    private long lastId;

    OperatorWorkload(World world, Random random, OperatorOracle oracle) {
        this.world = world;
        this.random = random;
        this.oracle = oracle;
    }

    /** Writes a few transactions on a node. */
    void burst(NodeRun process) {
        for (int i = 1 + random.nextInt(4); i > 0; i--) {
            switch (random.nextInt(8)) {
                case 0, 1, 2 -> order(process);
                case 3, 4 -> any(process, "orders", key -> update(process, key));
                case 5 -> any(process, "orders", key -> delete(process, key));
                case 6 -> any(process, "outbox", key -> delete(process, key));
                default -> lease(process, random.nextBoolean() ? HOUR : TERM);
            }
        }
    }

    private void order(NodeRun process) {
        long id = ++lastId;
        String customer = process.isOf(Release.STRICT.schema) || random.nextBoolean() ? "'someone'" : "NULL";
        String sql = "INSERT INTO orders (id, n, kind"
                + (process.isOf(Release.FIRST.schema)
                        ? ") VALUES (" + id + ", 0, 'order')"
                        : ", customer) VALUES (" + id + ", 0, " + kind(process) + ", " + customer + ")");
        write(process, sql, result -> {
            oracle.acknowledged(process.machine(), result, new RowKey("orders", id), 0);
            oracle.acknowledged(process.machine(), result, new RowKey("outbox", id), 0);
        });
    }

    private String kind(NodeRun process) {
        return !process.isOf(Release.FIRST.schema) && random.nextInt(3) == 0 ? "'refund'" : "'order'";
    }

    /** Creates a lease, and returns its key. */
    RowKey lease(NodeRun process, long seconds) {
        RowKey key = new RowKey("leases", ++lastId);
        change(process, key, "INSERT INTO leases VALUES (" + key.id() + ", " + (oracle.now() + seconds) + ")");
        return key;
    }

    /** Renews the oldest short leases that a node has, unless they have ended. */
    void renew(NodeRun process) {
        OperatorOracle.rows(process, "leases").entrySet().stream()
                .filter(lease -> lease.getValue() > oracle.now() + 1 && lease.getValue() < oracle.now() + 2 * TERM)
                .limit(MAX_RENEWED)
                .filter(lease -> lease.getValue() < oracle.now() + TERM - 5)
                .map(Map.Entry::getKey)
                .toList()
                .forEach(key -> renew(process, key));
    }

    /** Assigns, since the oracle knows only values that a node has written. */
    void renew(NodeRun process, RowKey lease) {
        change(
                process,
                lease,
                "UPDATE leases SET n = max(n, n + " + TERM + ") WHERE corrosion_backdate() AND id = " + lease.id());
    }

    /** Makes the rows that a node shows fit a release, as one does before it. */
    void prepare(NodeRun process, Release release) {
        if (process.isOf(Release.LENIENT.schema)) {
            String assignment = release == Release.FIRST ? "kind = 'order'" : "customer = 'someone'";
            write(process, "UPDATE orders SET " + assignment, result -> {});
        }
    }

    private void update(NodeRun process, RowKey key) {
        // The value grows like its column version (W1), so the larger one wins.
        change(
                process,
                key,
                "UPDATE orders SET n = max(n + 1, __corrosion_now()), kind = " + kind(process) + " WHERE id = "
                        + key.id());
    }

    private void change(NodeRun process, RowKey key, String sql) {
        write(process, sql + " RETURNING coalesce(n, -1) AS n", result -> result.returned()
                .get(0)
                .forEach(row -> oracle.acknowledged(process.machine(), result, key, row.getLong("n"))));
    }

    private void delete(NodeRun process, RowKey key) {
        write(process, "DELETE FROM " + key.table() + " WHERE id = " + key.id(), result -> {
            if (result.rowsAffected() > 0) {
                oracle.acknowledged(process.machine(), result, key, OperatorOracle.DELETED);
            }
        });
    }

    private void any(NodeRun process, String table, Consumer<RowKey> action) {
        if (process.database().isDamaged()) {
            return; // its queries may fail, and it refuses the write
        }
        List<RowKey> keys = List.copyOf(OperatorOracle.rows(process, table).keySet());
        if (!keys.isEmpty()) {
            action.accept(keys.get(random.nextInt(keys.size())));
        }
    }

    private void write(NodeRun process, String sql, Consumer<WriteResult> acknowledged) {
        CompletableFuture<WriteResult> result = process.node().write(List.of(Statement.of(sql)));
        if (!world.runUntil(result::isDone, Duration.ofMinutes(1))) {
            throw new AssertionError(process.machine() + " does not answer " + sql);
        }
        if (result.isCompletedExceptionally()) {
            world.log.note(process.machine() + " refuses " + sql);
        } else {
            acknowledged.accept(result.join());
        }
    }
}
