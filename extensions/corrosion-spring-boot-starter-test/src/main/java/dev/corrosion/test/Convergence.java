package dev.corrosion.test;

import dev.corrosion.ActorId;
import dev.corrosion.NodeStatus;
import dev.corrosion.Row;
import dev.corrosion.sql.SqlNames;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Compares the versions and rows of nodes and describes the differences. */
final class Convergence {

    /** Maximum number of rows to list per table and pair of nodes. */
    private static final int MAX_SHOWN = 3;

    private record NodeState(TestNode node, NodeStatus status) {}

    private Convergence() {}

    /** Returns descriptions of all differences; empty if there are none. */
    static List<String> differences(List<TestNode> nodes) {
        List<NodeState> all = nodes.stream()
                .map(node -> new NodeState(node, node.corrosion().status()))
                .toList();
        List<String> differences = missingVersions(all);
        if (differences.isEmpty()) {
            // Rows are only compared between nodes with the same versions; they differ otherwise.
            all.stream().skip(1).forEach(state -> compareRows(all.get(0), state, differences));
        }
        return differences;
    }

    private static List<String> missingVersions(List<NodeState> all) {
        Map<ActorId, Long> heads = new TreeMap<>();
        Map<ActorId, String> names = new HashMap<>();
        for (NodeState state : all) {
            names.put(state.status().actorId(), state.node().name());
            state.status().versions().forEach((actor, known) -> heads.merge(actor, known.head(), Math::max));
        }
        List<String> differences = new ArrayList<>();
        for (NodeState state : all) {
            heads.forEach((actor, head) -> {
                List<String> missing = missing(state.status().versions().get(actor), head);
                if (!missing.isEmpty()) {
                    differences.add(state.node() + " is missing versions " + String.join(", ", missing) + " of "
                            + names.getOrDefault(actor, "actor " + actor.shortId()));
                }
            });
        }
        return differences;
    }

    private static List<String> missing(NodeStatus.@Nullable Versions held, long head) {
        List<String> missing = new ArrayList<>();
        long known = held == null ? 0 : held.head();
        if (held != null) {
            held.gaps().forEach(gap -> missing.add(range(gap.first(), gap.last())));
        }
        if (known < head) {
            missing.add(range(known + 1, head));
        }
        return missing;
    }

    private static String range(long first, long last) {
        return first == last ? Long.toString(first) : first + " to " + last;
    }

    private static void compareRows(NodeState one, NodeState other, List<String> differences) {
        TreeSet<String> tables = new TreeSet<>(one.status().tables());
        tables.addAll(other.status().tables());
        for (String table : tables) {
            if (!one.status().tables().contains(table)
                    || !other.status().tables().contains(table)) {
                differences.add("table " + table + " exists on only one of " + one.node() + " and " + other.node());
                continue;
            }
            Map<Row, Integer> counts = new HashMap<>();
            rows(one.node(), table).forEach(row -> counts.merge(row, 1, Integer::sum));
            rows(other.node(), table).forEach(row -> counts.merge(row, -1, Integer::sum));
            describe(table, one.node(), rowsWith(counts, 1), differences);
            describe(table, other.node(), rowsWith(counts, -1), differences);
        }
    }

    private static List<Row> rows(TestNode node, String table) {
        return node.query("SELECT * FROM " + SqlNames.quote(table));
    }

    private static List<Row> rowsWith(Map<Row, Integer> counts, int sign) {
        return counts.entrySet().stream()
                .filter(count -> Integer.signum(count.getValue()) == sign)
                .map(Map.Entry::getKey)
                .toList();
    }

    private static void describe(String table, TestNode node, List<Row> rows, List<String> differences) {
        if (!rows.isEmpty()) {
            String shown = String.join(
                    ", ", rows.stream().limit(MAX_SHOWN).map(Row::toString).toList());
            differences.add("table " + table + " has rows on " + node + " only, although the versions are equal: "
                    + shown + (rows.size() > MAX_SHOWN ? " and " + (rows.size() - MAX_SHOWN) + " more" : ""));
        }
    }
}
