package dev.corrosion.simulation.simulator;

import dev.corrosion.NodeStatus;
import dev.corrosion.Row;
import dev.corrosion.Statement;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Simulated applications that count. A value tells its own history: its high bits are the token of the assignment or insert on which it
 * builds, and each increment of a row adds a low bit of its own.
 */
public final class Counters {

    private static final String COLUMNS = "id INTEGER PRIMARY KEY, n INTEGER, d DECIMAL(15, 2), a INTEGER";

    public static final String SCHEMA = """
            CREATE TABLE counted (%1$s);
            CREATE TABLE latest (
              -- @corrosion latest-write-wins
              %1$s);
            CREATE TABLE sale (id INTEGER PRIMARY KEY, item INTEGER, amount INTEGER);
            CREATE TRIGGER sold AFTER INSERT ON sale BEGIN
              UPDATE counted SET n = n + NEW.amount WHERE id = NEW.item;
              UPDATE latest SET n = n + NEW.amount WHERE id = NEW.item;
            END;
            """.formatted(COLUMNS);

    public static final List<String> TABLES = List.of("counted", "latest");

    /** The values of {@code a} are negative, so a merge by values would take it from another insert than the others. */
    public static final List<String> CELLS = List.of("n", "d", "a");

    public static final Map<String, String> KEYS = new TreeMap<>(Map.of("counted", "id", "latest", "id", "sale", "id"));

    public static final List<String> QUERIES =
            List.of("SELECT id, n, d FROM counted", "SELECT count(*) AS items, sum(n) AS total FROM latest");

    private static final int BITS = 24;
    private static final int ITEMS = 6;

    /** What a statement has done to a cell. */
    public enum Kind {
        INSERT,
        ASSIGNMENT,
        INCREMENT
    }

    /** A cell of one of the {@link #TABLES}. */
    public record Cell(String table, long id, String column) {}

    /**
     * A committed write of a cell.
     *
     * @param value the {@link #number} that it has left
     * @param amount the bit that it has added, or 0
     * @param millis the clock of its node
     * @param isFresh whether its node had nothing of others, so that the row may be raised later (G2)
     */
    public record Write(
            Kind kind,
            long value,
            long amount,
            long cl,
            long colVersion,
            long millis,
            boolean isFresh,
            History.Written by) {

        /** Returns whether it was flushed to a disk that has never been lost. */
        public boolean isOwed() {
            return by.durable && !by.mayBeLost;
        }
    }

    /** A row with all keys that it has had. It is left alone when its bits are used up. */
    private static final class Item {

        final String table;
        final List<Long> ids = new ArrayList<>();
        int bits;

        Item(String table, long id) {
            this.table = table;
            ids.add(id);
        }
    }

    private record Operation(Statement statement, Kind kind, long amount) {}

    private final World world;
    private final Workload workload;
    private final Random random;
    private final Map<Integer, Item> items = new HashMap<>();
    private final Map<Cell, List<Write>> writes = new HashMap<>();
    private long tokens;

    public Counters(World world, Workload workload) {
        this.world = world;
        this.workload = workload;
        this.random = new Random(world.random.nextLong());
    }

    /** Returns the value of a cell without its sign and its decimal point. */
    public static long number(String column, @Nullable Object value) {
        return new BigDecimal(String.valueOf(value))
                .movePointRight(column.equals("d") ? 2 : 0)
                .abs()
                .longValueExact();
    }

    /** Returns the token in a {@link #number}; 0 in a counter that an upsert has created. */
    public static long token(long number) {
        return number >> BITS;
    }

    public List<Write> writes(Cell cell) {
        return writes.getOrDefault(cell, List.of());
    }

    /** Writes until the workload is stopped, also on new members. */
    public void start() {
        long mean = 2 * world.settings().pause().toNanos() / world.settings().machines();
        world.time.in(Duration.ofNanos(mean / 2 + random.nextLong(mean)), () -> {
            if (!workload.isStopped()) {
                writeAtOnce();
                start();
            }
        });
    }

    /** Lets up to three nodes write one row, so that there are conflicts without a partition too. */
    private void writeAtOnce() {
        int slot = random.nextInt(ITEMS);
        int writers = 1 + random.nextInt(3);
        Item item = items.get(slot);
        boolean isNew = item == null || item.bits + writers > BITS || random.nextInt(8) == 0;
        if (item == null || isNew) {
            item = new Item(TABLES.get(slot % 3 / 2), ++tokens);
            if (random.nextBoolean()) { // the other rows keep the result of their inserts
                items.put(slot, item);
            }
        }
        long id = item.ids.get(random.nextInt(8) == 0 ? random.nextInt(item.ids.size()) : item.ids.size() - 1);
        int kinds = isNew ? 12 + 12 * random.nextInt(2) : 100; // for a new row, only inserts or also upserts
        for (int i = 0; i < (isNew ? 3 : writers); i++) {
            Operation operation = operation(item, id, random.nextInt(kinds));
            workload.write(
                    world.machines.get(random.nextInt(world.machines.size())),
                    List.of(operation.statement()),
                    written -> note(operation, written));
            world.log.note(operation.statement().toString());
        }
    }

    private Operation operation(Item item, long id, int kind) {
        String update = "UPDATE " + item.table + " SET ";
        String where = " WHERE id = " + id;
        long value = ++tokens << BITS;
        if (kind < 12) {
            String insert =
                    (kind == 0 ? "REPLACE" : "INSERT OR IGNORE") + " INTO " + item.table + " VALUES (?, ?, ?, ?)";
            return new Operation(Statement.of(insert, id, value, cents(value), -value), Kind.INSERT, 0);
        } else if (kind < 24) {
            long amount = 1L << item.bits++;
            String upsert = "INSERT INTO " + item.table
                    + " VALUES (?, ?, ?, ?) ON CONFLICT DO UPDATE SET n = n + excluded.n, d = d + excluded.d";
            return new Operation(Statement.of(upsert, id, amount, cents(amount), -value), Kind.INCREMENT, amount);
        } else if (kind < 28) {
            return assignment(update + "n = ?" + where, value);
        } else if (kind < 31) {
            return assignment(update + "d = ?, a = ?" + where, cents(value), -value);
        } else if (kind < 35) {
            return assignment("DELETE FROM " + item.table + where);
        } else if (kind < 38) {
            // Without a token, the moved value could not be told from a counter that an upsert creates at the new key.
            item.ids.add(tokens);
            return assignment(update + "id = ?" + where + " AND min(n, d * 100) >= ?", tokens, 1L << BITS);
        }
        long amount = 1L << item.bits++;
        Statement increment =
                switch (kind % 5) {
                    case 0 -> Statement.of(update + "n = n + ?" + where, amount);
                    case 1 -> Statement.of(update + "n = coalesce(n, 0) - ?, a = ?" + where, -amount, -value);
                    case 2 -> Statement.of(update + "d = d + ?" + where, cents(amount));
                    case 3 -> Statement.of(update + "n = ? + n, d = d - ?" + where, amount, cents(-amount));
                    default -> Statement.of("INSERT INTO sale VALUES (?, ?, ?)", tokens, id, amount);
                };
        return new Operation(increment, Kind.INCREMENT, amount);
    }

    private static Operation assignment(String sql, Object... parameters) {
        return new Operation(Statement.of(sql, parameters), Kind.ASSIGNMENT, 0);
    }

    private static BigDecimal cents(long number) {
        return BigDecimal.valueOf(number, 2);
    }

    private void note(Operation operation, History.Written written) {
        boolean isFresh = written.process.node().status().versions().entrySet().stream()
                .allMatch(held -> held.getKey().equals(written.actor) || isEmpty(held.getValue()));
        for (Row change : written.changes) {
            String table = String.valueOf(change.get("table"));
            String column = String.valueOf(change.get("cid"));
            if (TABLES.contains(table) && CELLS.contains(column)) {
                Kind kind = operation.kind();
                if (kind == Kind.INCREMENT && column.equals("a")) {
                    kind = operation.statement().sql().startsWith("INSERT") ? Kind.INSERT : Kind.ASSIGNMENT;
                }
                writes.computeIfAbsent(new Cell(table, id(change), column), cell -> new ArrayList<>())
                        .add(new Write(
                                kind,
                                number(column, change.get("val")),
                                kind == Kind.INCREMENT ? operation.amount() : 0,
                                change.getLong("cl"),
                                change.getLong("col_version"),
                                written.process.clock().millis(),
                                isFresh,
                                written));
            }
        }
    }

    private static boolean isEmpty(NodeStatus.Versions held) {
        return held.head()
                == held.gaps().stream()
                        .mapToLong(gap -> gap.last() - gap.first() + 1)
                        .sum();
    }

    /** Returns the key in a row of {@code corrosion_changes}. */
    public static long id(Row change) {
        String key = String.valueOf(change.get("pk"));
        return Long.parseLong(key.substring(1, key.length() - 1));
    }
}
