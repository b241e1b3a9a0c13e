package dev.corrosion.simulation.invariants;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.Row;
import dev.corrosion.Statement;
import dev.corrosion.simulation.simulator.Machine;
import dev.corrosion.simulation.simulator.NodeRun;
import dev.corrosion.simulation.simulator.World;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * I13: a generated key is below 2^53, and is larger than each generated key that its node has or had. No key is generated twice,
 * except by two runs of which neither has known the other.
 */
public final class UniqueKeys {

    private static final long END = 1L << 53;

    /** The rows with negative ids keep the last key of each machine, which outlasts the deletion of its row. */
    private static final String INSERT = """
            WITH RECURSIVE numbers (n) AS (SELECT 1 UNION ALL SELECT n + 1 FROM numbers WHERE n < ?)
            INSERT INTO account (owner, balance, note)
            SELECT ?, (SELECT max(max(id, balance)) FROM account), zeroblob(?) FROM numbers
            RETURNING id, balance""";

    private static final String REMEMBER = """
            INSERT INTO account (id, balance) VALUES (?, last_insert_rowid())
            ON CONFLICT DO UPDATE SET balance = excluded.balance""";

    /** An insert, and the runs that its node knew before it. */
    private record Origin(String name, String run, Set<String> known) {

        boolean isStrangerTo(Origin other) {
            return !run.equals(other.run) && !known.contains(other.run) && !other.known.contains(run);
        }
    }

    private final World world;
    private final boolean checksGrowth;
    private final Map<Long, Origin> origins = new HashMap<>();
    private final IdentityHashMap<NodeRun, String> runs = new IdentityHashMap<>();
    private final Set<Long> excused = new HashSet<>();
    private int inserts;

    /** @param checksGrowth false if some nodes run a release that passes on no ticks */
    public UniqueKeys(World world, boolean checksGrowth) {
        this.world = world;
        this.checksGrowth = checksGrowth;
    }

    /** Inserts rows without ids on the node of a machine, if one is running, and checks their keys when the write returns. */
    @SuppressWarnings("FutureReturnValueIgnored") // a refused write has no keys
    public void insert(Machine machine, int rows, int bytes) {
        NodeRun process = machine.running();
        if (process == null || machine.pausedUntil > world.time.now()) {
            return;
        }
        Set<String> known = process.node().members().stream()
                .map(member -> member.id() + " since " + member.startedAt().toEpochMilli())
                .collect(Collectors.toSet());
        Origin origin = new Origin("insert " + inserts++ + " on " + machine, run(process), known);
        List<Statement> statements =
                List.of(Statement.of(INSERT, rows, origin.name(), bytes), Statement.of(REMEMBER, -1 - machine.number));
        process.node()
                .write(statements)
                .thenAccept(result -> result.returned().get(0).forEach(row -> check(row, origin)));
    }

    private String run(NodeRun process) {
        return runs.computeIfAbsent(
                process,
                started -> started.node().actorId() + " since "
                        + started.node().status().startedAt().toEpochMilli());
    }

    private void check(Row row, Origin origin) {
        long key = row.getLong("id");
        Origin earlier = origins.put(key, origin);
        if (key <= 0 || key >= END) {
            violated(origin, key, "is out of range");
        } else if (checksGrowth && row.get("balance") instanceof Long largest && key <= largest) {
            violated(origin, key, "is not above " + largest + ", which its node had");
        } else if (earlier != null && origin.isStrangerTo(earlier)) {
            excused.add(key);
        } else if (earlier != null) {
            violated(origin, key, "is that of " + earlier.name());
        }
    }

    private void violated(Origin origin, long key, String how) {
        world.violated(new AssertionError("the key " + key + " of " + origin.name() + " " + how));
    }

    /** Checks that each row which is left belongs to the insert that got its key. */
    public void checkRows() {
        for (NodeRun process : world.running()) {
            for (Row row : process.node().query("SELECT id, owner FROM account WHERE id > 0")) {
                Origin origin = origins.get(row.getLong("id"));
                if (origin != null && !excused.contains(row.getLong("id"))) {
                    assertThat(row.getString("owner"))
                            .as("%s", process.machine())
                            .isEqualTo(origin.name());
                }
            }
        }
    }

    public Set<Long> keys() {
        return origins.keySet();
    }

    /** Returns the number of keys that two strangers have generated. */
    public int excused() {
        return excused.size();
    }
}
