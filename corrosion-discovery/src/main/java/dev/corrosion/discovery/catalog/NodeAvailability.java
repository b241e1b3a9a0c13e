package dev.corrosion.discovery.catalog;

import dev.corrosion.Row;
import dev.corrosion.discovery.Standing;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Standing of each node, derived from membership by the rules of the view {@code service_nodes}. Immutable.
 *
 * @param byId known nodes by ID
 * @param unknownNodes standing of nodes that membership does not know: {@link Standing#KEPT} while this node is alone,
 *     else {@link Standing#OUT}, since other members would have reported them
 */
public record NodeAvailability(Map<String, Node> byId, Standing unknownNodes) {

    /**
     * Standing and start time of a node.
     *
     * @param hasLeft whether it was stopped in order
     */
    public record Node(Standing standing, long startedAt, boolean hasLeft) {}

    /**
     * Derives the standings from the rows of the members.
     *
     * @param members without the columns host and port, no node counts as replaced
     */
    public static NodeAvailability of(List<Row> members) {
        long[] downSince = members.stream()
                .filter(row -> "DOWN".equals(row.getString("state")))
                .mapToLong(row -> row.getLong("since"))
                .sorted()
                .toArray();
        long present = members.stream()
                .filter(row -> "ALIVE".equals(row.getString("state")) || "SUSPECT".equals(row.getString("state")))
                .count();
        Map<String, Long> lastStartAt = new HashMap<>();
        members.forEach(row -> lastStartAt.merge(address(row), row.getLong("started_at"), Math::max));
        Map<String, Node> byId = new HashMap<>();
        for (Row row : members) {
            Standing standing =
                    switch (String.valueOf(row.getString("state"))) {
                        case "ALIVE" -> Standing.UP;
                        case "SUSPECT" -> Standing.SUSPECT;
                        case "DOWN" ->
                            countLostWithin(row.getLong("since"), downSince) >= present ? Standing.KEPT : Standing.OUT;
                        default -> Standing.OUT;
                    };
            if (standing != Standing.UP && lastStartAt.getOrDefault(address(row), 0L) > row.getLong("started_at")) {
                standing = Standing.OUT; // it has been replaced, and is not just cut off
            }
            byId.put(
                    String.valueOf(row.getString("id")),
                    new Node(standing, row.getLong("started_at"), "LEFT".equals(row.getString("state"))));
        }
        return new NodeAvailability(Map.copyOf(byId), present > 1 ? Standing.OUT : Standing.KEPT);
    }

    /**
     * Returns the standing of instances written by a node during the run that started at {@code nodeStarted}.
     *
     * @param ofClient whether another process registered them that uses the node as its agent
     */
    public Standing standing(String nodeId, @Nullable Object nodeStarted, boolean ofClient) {
        Node node = byId.get(nodeId);
        if (node == null) {
            return unknownNodes;
        }
        // Like SQLite, which sorts values of other types above all numbers.
        boolean fromEarlierRun = nodeStarted instanceof Number number
                && (number instanceof Double real ? real < node.startedAt : number.longValue() < node.startedAt);
        if (ofClient && (fromEarlierRun || node.hasLeft)) {
            return Standing.SUSPECT;
        }
        if (ofClient && node.standing == Standing.OUT) {
            return Standing.KEPT; // until AbsentNodeReaper marks the instance
        }
        return fromEarlierRun ? Standing.OUT : node.standing;
    }

    /** Returns whether the standing of a node's instances may differ from an earlier state. */
    boolean differsFrom(NodeAvailability before, String nodeId) {
        Node now = byId.get(nodeId);
        Node then = before.byId.get(nodeId);
        return !Objects.equals(now, then) || (now == null && unknownNodes != before.unknownNodes);
    }

    private static String address(Row member) {
        return member.get("host") + " " + member.get("port");
    }

    private static int countLostWithin(long since, long[] downSince) {
        return countBelow(since + CatalogTables.LOST_TOGETHER_MILLIS + 1, downSince)
                - countBelow(since - CatalogTables.LOST_TOGETHER_MILLIS, downSince);
    }

    /** Returns the number of values less than the bound. */
    private static int countBelow(long bound, long[] sorted) {
        int index = Arrays.binarySearch(sorted, bound);
        if (index < 0) {
            return -index - 1;
        }
        while (index > 0 && sorted[index - 1] == bound) {
            index--;
        }
        return index;
    }
}
