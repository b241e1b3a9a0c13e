package dev.corrosion.node.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.crdt.RowState.Cell;
import dev.corrosion.crdt.replica.StoredRow;
import dev.corrosion.node.snapshot.OneKeyDatabases.State;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Enumerates all histories of one key up to a length: writes, exchanges, collections by any node at any time, and the
 * beginnings and ends of snapshots. After each, the nodes meet until they agree, and are compared with a model that
 * never collects. {@code -Dhistories.nodes} and {@code -Dhistories.length} change the long test.
 */
class AllHistoriesTest {

    /** A write as the conflict rules see it. Each has a value of its own, which names its node and version. */
    private record Write(long cl, long colVersion, long value) {
        static final Comparator<Write> ORDER = Comparator.comparingLong(Write::cl)
                .thenComparingLong(Write::colVersion)
                .thenComparingLong(Write::value);
    }

    /**
     * @param winner the write that wins if no tombstone is collected
     * @param deletions for each deletion, the inserts that its node had received
     */
    private record Model(Write winner, Set<Write> inserts, Set<Set<Write>> deletions) {}

    /** @param snapshots the snapshot that each node is fetching, if any */
    private record Cluster(List<State> nodes, List<@Nullable State> snapshots, Model model) {
        Cluster with(int node, State state) {
            return new Cluster(replaced(nodes, node, state), snapshots, model);
        }

        Cluster withSnapshot(int node, @Nullable State snapshot) {
            List<@Nullable State> next = new ArrayList<>(snapshots);
            next.set(node, snapshot);
            return new Cluster(nodes, next, model);
        }
    }

    /** The first history that has led to a state of the cluster, and the number of those that do. */
    private record Reached(String history, long histories) {}

    private record Step(
            String kind, int node, State state, @Nullable State other) {}

    private interface Computation {
        State run() throws SQLException;
    }

    private static final String INSERT = "INSERT";

    private final OneKeyDatabases databases = new OneKeyDatabases();
    private final Map<Step, State> results = new HashMap<>();
    private final Map<State, State> interned = new HashMap<>();
    private final Map<State, StoredRow> rows = new HashMap<>();

    /** The shortest history for each kind of fault. */
    private final Map<String, String> faults = new TreeMap<>();

    @AfterEach
    void close() throws SQLException {
        databases.close();
    }

    @Tag("medium")
    @Test
    void shortHistoriesKeepAllDeletionsAndWrites() throws SQLException {
        enumerate(empty(3), 4);
    }

    @Tag("long")
    @Test
    void longerHistoriesKeepAllDeletionsAndWrites() throws SQLException {
        enumerate(empty(Integer.getInteger("histories.nodes", 3)), Integer.getInteger("histories.length", 6));
    }

    /** The third node fetches the update before the insert. */
    @Test
    void aLaterLifeThatIsOverwrittenAndDeletedStaysDeleted() throws SQLException {
        Cluster cluster = after(
                empty(3), "2 inserts", "2 deletes", "2 inserts", "1 asks 2", "1 updates", "2 deletes", "2 collects");

        assertThat(check(cluster)).isNull();
    }

    /** The first write of an added column looks like a part of the insert. Node 0 fetches it before the insert. */
    @Tag("long")
    @ParameterizedTest
    @CsvSource({"false, false", "false, true", "true, false", "true, true"})
    void anAddedColumnDoesNotMakeADeletedRowNew(boolean laterLife, boolean insertPartlyLeft) throws SQLException {
        Cluster cluster =
                after(laterLife ? after(empty(3), "2 inserts", "2 deletes") : empty(3), "2 inserts", "1 asks 2");
        State filled = databases.fillAddedColumn(1, cluster.nodes().get(1));
        cluster = cluster.with(1, insertPartlyLeft ? databases.write(1, filled, "UPDATE t SET other = 0") : filled);

        enumerate(after(cluster, "2 deletes", "2 collects"), Integer.getInteger("histories.further", 3));
    }

    private Cluster after(Cluster start, String... steps) throws SQLException {
        Cluster cluster = start;
        for (String step : steps) {
            cluster = Objects.requireNonNull(steps(cluster).get(step));
        }
        return cluster;
    }

    @Test
    void aNewRowKeepsItsCausalLength() throws SQLException {
        State returning = databases.insert(0, State.EMPTY, 1);
        State snapshot = OneKeyDatabases.collectAnother(1, State.EMPTY);

        assertThat(databases.install(0, returning, snapshot).cl()).isEqualTo(1);
    }

    private static Cluster empty(int nodes) {
        Model model = new Model(new Write(0, 0, 0), Set.of(), Set.of());
        return new Cluster(Collections.nCopies(nodes, State.EMPTY), Collections.nCopies(nodes, null), model);
    }

    private void enumerate(Cluster start, int length) throws SQLException {
        Map<Cluster, Reached> level = Map.of(start, new Reached("", 1));
        for (int steps = 1; steps <= length; steps++) {
            Map<Cluster, Reached> next = new LinkedHashMap<>();
            for (Map.Entry<Cluster, Reached> before : level.entrySet()) {
                Reached path = before.getValue();
                steps(before.getKey())
                        .forEach((step, after) -> next.merge(
                                after,
                                new Reached(path.history() + step + "; ", path.histories()),
                                (first, other) -> new Reached(first.history(), first.histories() + other.histories())));
            }
            for (Map.Entry<Cluster, Reached> reached : next.entrySet()) {
                String fault = check(reached.getKey());
                if (fault != null) {
                    faults.putIfAbsent(fault, reached.getValue().history());
                }
            }
            level = next;
            long histories =
                    next.values().stream().mapToLong(Reached::histories).sum();
            System.out.println(
                    "histories of " + steps + " steps: " + histories + ", with " + next.size() + " results; " + faults);
        }
        assertThat(faults).isEmpty();
    }

    /** Returns the steps that change something. */
    private Map<String, Cluster> steps(Cluster cluster) throws SQLException {
        Map<String, Cluster> steps = new LinkedHashMap<>();
        for (int node = 0; node < cluster.nodes().size(); node++) {
            State state = cluster.nodes().get(node);
            long value = 10 * (state.heads().get(node) + 1) + node;
            if (state.hasRow()) {
                // An update overwrites all cells, so that only the records of the row can name its insert.
                steps.put(
                        node + " updates",
                        write(cluster, node, value, "UPDATE t SET other = " + value + ", updated = " + value));
                steps.put(node + " deletes", write(cluster, node, value, "DELETE FROM t"));
            } else {
                steps.put(node + " inserts", write(cluster, node, value, INSERT));
            }
            int actor = node;
            steps.put(
                    node + " collects",
                    cluster.with(node, once("collect", node, state, null, () -> databases.collect(actor, state))));
            steps.put(node + " collects another key", cluster.with(node, OneKeyDatabases.collectAnother(node, state)));
            steps.put(node + " ends its snapshot", endSnapshot(cluster, node));
            for (int peer = 0; peer < cluster.nodes().size(); peer++) {
                steps.put(node + " asks " + peer, ask(cluster, node, peer));
            }
        }
        steps.values().removeIf(cluster::equals);
        return steps;
    }

    private Cluster write(Cluster cluster, int node, long value, String sql) throws SQLException {
        State before = cluster.nodes().get(node);
        State after = once(
                sql,
                node,
                before,
                null,
                () -> sql.equals(INSERT) ? databases.insert(node, before, value) : databases.write(node, before, sql));
        Cell cell = find(after).cells().get("updated");
        Write write = new Write(after.cl(), cell == null ? 0 : cell.colVersion(), cell == null ? 0 : value);
        Model model = cluster.model();
        Set<Write> inserts = new HashSet<>(model.inserts());
        Set<Set<Write>> deletions = new HashSet<>(model.deletions());
        if (!before.hasRow()) {
            inserts.add(write);
        } else if (!after.hasRow()) {
            deletions.add(inserts.stream()
                    .filter(insert -> before.heads().get((int) (insert.value() % 10)) >= insert.value() / 10)
                    .collect(Collectors.toSet()));
        }
        Write winner = Collections.max(List.of(model.winner(), write), Write.ORDER);
        return new Cluster(
                replaced(cluster.nodes(), node, after), cluster.snapshots(), new Model(winner, inserts, deletions));
    }

    /** The node begins a snapshot if it is behind the peer. Otherwise it takes over the horizon, and fetches if it may (G3). */
    private Cluster ask(Cluster cluster, int node, int peer) throws SQLException {
        State mine = cluster.nodes().get(node);
        State theirs = cluster.nodes().get(peer);
        if (!mine.hasPassed(theirs.horizon())) {
            return cluster.snapshots().get(node) == null ? cluster.withSnapshot(node, theirs) : cluster;
        }
        State aligned = mine.withHorizon(theirs.horizon());
        if (!theirs.hasPassed(mine.horizon())) {
            return cluster.with(node, aligned);
        }
        State source = theirs.withHorizon(mine.horizon());
        State fetched = aligned.equals(aligned.withVersionsOf(source))
                ? aligned
                : once("fetch", node, aligned, source, () -> databases.fetch(node, aligned, source));
        return cluster.with(peer, source).with(node, fetched);
    }

    private Cluster endSnapshot(Cluster cluster, int node) throws SQLException {
        State mine = cluster.nodes().get(node);
        State snapshot = cluster.snapshots().get(node);
        if (snapshot == null || mine.hasPassed(snapshot.horizon())) {
            return cluster.withSnapshot(node, null);
        }
        return cluster.withSnapshot(node, null)
                .with(node, once("install", node, mine, snapshot, () -> databases.install(node, mine, snapshot)));
    }

    private Cluster settle(Cluster cluster) throws SQLException {
        Cluster settled = cluster;
        for (int node = 0; node < cluster.nodes().size(); node++) {
            settled = endSnapshot(settled, node);
        }
        for (Cluster before = null; !settled.equals(before); ) {
            before = settled;
            for (int node = 0; node < cluster.nodes().size(); node++) {
                for (int peer = 0; peer < cluster.nodes().size(); peer++) {
                    settled = endSnapshot(ask(settled, node, peer), node);
                }
            }
        }
        return settled;
    }

    /** Returns what is wrong once the nodes have met, or null. */
    private @Nullable String check(Cluster cluster) throws SQLException {
        List<State> nodes = settle(cluster).nodes();
        State result = nodes.get(0);
        List<List<Object>> row = result.records().row();
        if (nodes.stream()
                .anyMatch(
                        other -> !other.records().row().equals(row) || (other.hasRow() && other.cl() != result.cl()))) {
            return "the nodes differ";
        }
        for (State other : nodes) {
            if (!find(other).cells().values().stream()
                    .map(Cell::stamp)
                    .toList()
                    .equals(find(result).cells().values().stream()
                            .map(Cell::stamp)
                            .toList())) {
                return "the records differ";
            }
        }
        Write winner = cluster.model().winner();
        if (winner.cl() % 2 == 1) {
            return result.hasRow() && Objects.equals(row.get(0).get(2), winner.value()) ? null : "a write is lost";
        }
        // Inserts with one causal length are one row. A collected tombstone leaves it alive if its author had
        // missed one of them.
        List<Write> inserts = cluster.model().inserts().stream()
                .filter(insert -> insert.cl() == result.cl())
                .toList();
        return result.hasRow() && cluster.model().deletions().stream().anyMatch(seen -> seen.containsAll(inserts))
                ? "a deleted row is back"
                : null;
    }

    private State once(String kind, int node, State state, @Nullable State other, Computation computation)
            throws SQLException {
        Step step = new Step(kind, node, state, other);
        State result = results.get(step);
        if (result == null) {
            result = interned.computeIfAbsent(computation.run(), same -> same);
            results.put(step, result);
        }
        return result;
    }

    private StoredRow find(State state) throws SQLException {
        StoredRow row = rows.get(state);
        if (row == null) {
            row = databases.find(state);
            rows.put(state, row);
        }
        return row;
    }

    private static List<State> replaced(List<State> list, int index, State element) {
        List<State> copy = new ArrayList<>(list);
        copy.set(index, element);
        return copy;
    }
}
