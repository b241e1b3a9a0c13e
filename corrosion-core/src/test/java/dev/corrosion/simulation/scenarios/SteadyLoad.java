package dev.corrosion.simulation.scenarios;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.Row;
import dev.corrosion.Statement;
import dev.corrosion.simulation.simulator.Crowd;
import dev.corrosion.simulation.simulator.Invariant;
import dev.corrosion.simulation.simulator.Machine;
import dev.corrosion.simulation.simulator.NodeRun;
import dev.corrosion.simulation.simulator.World;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;

/**
 * Writes transactions that are too large to be pushed, and small ones beside them. Each transaction also counts up a mark
 * of its stream, from which the age of the writes follows.
 */
final class SteadyLoad implements Invariant {

    /** Marks have negative IDs. The rows of each writer have a range of this size. */
    private static final int ROWS_OF_WRITER = 1_000_000;

    private static final int SMALL_WRITERS = 3;
    private static final Duration SMALL_INTERVAL = Duration.ofMillis(200);

    enum Kind {
        /** Overwrites a row of 100 kB. */
        DOCUMENT(200),

        /** The same, but all writers have one row. */
        SHARED_DOCUMENT(200),

        /** Deletes 500 rows and inserts 500. */
        QUEUE(250),

        /** Updates 2000 rows. */
        HEARTBEATS(500),

        /** Inserts a row of 1 MB. */
        FILES(2000);

        private final Duration interval;

        Kind(int millis) {
            interval = Duration.ofMillis(millis);
        }
    }

    private record Reader(NodeRun process, long stream) {}

    private final Crowd crowd;
    private final World world;
    private final Kind kind;
    private final Random random = new Random(1);

    /** The times of the transactions of each stream. */
    private final List<List<Long>> written = new ArrayList<>();

    private final Map<Reader, Integer> seen = new HashMap<>();
    private long oldest;

    SteadyLoad(Crowd crowd, Kind kind) {
        this.crowd = crowd;
        this.world = crowd.world;
        this.kind = kind;
    }

    /** Returns the longest time from a write until a node shows it or a later one of its stream. */
    Duration run(List<Machine> writers, int seconds) {
        world.watch(this);
        long end = world.time.now() + Duration.ofSeconds(seconds).toNanos();
        writers.forEach(writer -> begin(writer, true, end));
        world.machines.subList(0, SMALL_WRITERS).forEach(writer -> begin(writer, false, end));
        world.run(Duration.ofSeconds(seconds));
        crowd.await("show all writes", crowd.running(), this::showsAll, Duration.ofMinutes(1));
        return Duration.ofNanos(oldest);
    }

    private void begin(Machine writer, boolean large, long end) {
        int stream = written.size();
        written.add(new ArrayList<>());
        world.time.in(Duration.ofMillis(random.nextInt(200)), () -> write(writer, stream, large, end));
    }

    @SuppressWarnings("FutureReturnValueIgnored") // a failed write never shows
    private void write(Machine writer, int stream, boolean large, long end) {
        if (world.time.now() >= end) {
            return;
        }
        List<Long> times = written.get(stream);
        times.add(world.time.now());
        List<Statement> statements = new ArrayList<>(large ? load(stream, times.size()) : List.of());
        statements.add(upsert(-1 - stream, Integer.toString(times.size())));
        writer.process().node().write(statements);
        world.time.in(large ? kind.interval : SMALL_INTERVAL, () -> write(writer, stream, large, end));
    }

    private List<Statement> load(int stream, int number) {
        long first = (long) stream * ROWS_OF_WRITER;
        return switch (kind) {
            case DOCUMENT -> List.of(upsert(first, number + " " + text(100_000)));
            case SHARED_DOCUMENT -> List.of(upsert(0, text(100_000)));
            case FILES -> List.of(upsert(first + number, text(1_000_000)));
            case HEARTBEATS -> List.of(rows(first, 2000, number));
            case QUEUE ->
                List.of(
                        Statement.of("DELETE FROM note WHERE id BETWEEN ? AND ?", first, first + ROWS_OF_WRITER - 1),
                        rows(first + 500L * number, 500, number));
        };
    }

    private static Statement upsert(long id, String text) {
        return Statement.of("INSERT INTO note VALUES (?, ?) ON CONFLICT DO UPDATE SET text = excluded.text", id, text);
    }

    private Statement rows(long first, int count, int number) {
        return Statement.of(
                "INSERT INTO note WITH RECURSIVE n (i) AS (VALUES (0) UNION ALL SELECT i + 1 FROM n LIMIT ?)"
                        + " SELECT ? + i, ? FROM n WHERE true ON CONFLICT DO UPDATE SET text = excluded.text",
                count,
                first,
                number + " " + text(100));
    }

    private String text(int length) {
        byte[] bytes = new byte[length / 2];
        random.nextBytes(bytes);
        return HexFormat.of().formatHex(bytes);
    }

    @Override
    public void committed(NodeRun process) {
        for (Row mark : process.node().query("SELECT -1 - id AS stream, text FROM note WHERE id < 0")) {
            int stream = (int) mark.getLong("stream");
            int count = Integer.parseInt(mark.getString("text"));
            Integer before = seen.put(new Reader(process, stream), count);
            int first = before == null ? 0 : before;
            if (count > first) {
                oldest = Math.max(oldest, world.time.now() - written.get(stream).get(first));
                requireWhole(process, stream, count);
            }
        }
    }

    /** The rows of a transaction begin with its number. */
    private void requireWhole(NodeRun process, int stream, int count) {
        if (stream < written.size() - SMALL_WRITERS && kind != Kind.SHARED_DOCUMENT && kind != Kind.FILES) {
            long first = (long) stream * ROWS_OF_WRITER;
            assertThat(process.node()
                            .query("SELECT DISTINCT CAST(substr(text, 1, instr(text, ' ')) AS INTEGER) AS n FROM note"
                                    + " WHERE id BETWEEN " + first + " AND " + (first + ROWS_OF_WRITER - 1)))
                    .as("transactions whose rows %s shows", process.machine())
                    .map(row -> row.getLong("n"))
                    .containsExactly((long) count);
        }
    }

    private boolean showsAll(Machine machine) {
        for (int stream = 0; stream < written.size(); stream++) {
            if (seen.getOrDefault(new Reader(machine.process(), stream), 0)
                    < written.get(stream).size()) {
                return false;
            }
        }
        return true;
    }
}
