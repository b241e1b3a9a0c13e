package dev.corrosion.simulation.scenarios;

import dev.corrosion.CorrosionException;
import dev.corrosion.Row;
import dev.corrosion.query.OracleQueries.OracleQuery;
import dev.corrosion.simulation.simulator.Machine;
import dev.corrosion.simulation.simulator.NodeRun;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Results of a query on one machine after each of its commits, in order. The rows of a subscriber must equal one of
 * them, and never an older one than before. Positions are counted from 0; equal consecutive results share one.
 */
final class QueryStates {

    /** Position if there is no such result. */
    static final int NONE = -1;

    /**
     * Result of the query.
     *
     * @param rows rows with the number of their occurrences, or null if the query failed
     */
    private record State(@Nullable Map<Row, Integer> rows) {}

    final Machine machine;
    final OracleQuery query;
    /** Number of rows from which there may be more changes than are kept. */
    private static final int LARGE = 200;

    private static final int HUGE = 600;

    private final List<State> states = new ArrayList<>();

    /** Position at each moment since the first one. */
    private final List<Integer> positions = new ArrayList<>();

    private final int firstMoment;
    private int maxRows;

    /** @param firstMoment number of earlier moments */
    QueryStates(Machine machine, OracleQuery query, int firstMoment) {
        this.firstMoment = firstMoment;
        this.machine = machine;
        this.query = query;
    }

    /** Runs the query. */
    void observe() {
        State state = new State(rows(machine.process()));
        if (states.isEmpty() || !states.get(states.size() - 1).equals(state)) {
            states.add(state);
        }
        positions.add(latest());
    }

    private @Nullable Map<Row, Integer> rows(NodeRun process) {
        try {
            List<Row> all = process.node().query(query.statement());
            maxRows = Math.max(maxRows, all.size());
            return counted(all);
        } catch (CorrosionException e) {
            return null; // for example because of an integer overflow in a sum
        }
    }

    static Map<Row, Integer> counted(Collection<Row> rows) {
        Map<Row, Integer> counted = new HashMap<>();
        rows.forEach(row -> counted.merge(row, 1, Integer::sum));
        return counted;
    }

    /** Returns the position at this moment. */
    int positionAt(int moment) {
        return moment < firstMoment ? 0 : positions.get(moment - firstMoment);
    }

    int latest() {
        return states.size() - 1;
    }

    /** Returns whether there were so many rows that changes may not be kept. */
    boolean isLarge() {
        return maxRows > LARGE;
    }

    /** Returns whether there were so many rows that checks take too long. */
    boolean isHuge() {
        return maxRows > HUGE;
    }

    boolean isFailing() {
        return states.get(latest()).rows() == null;
    }

    /** Returns whether the query failed at this position or later. */
    boolean failedSince(int position) {
        return states.subList(Math.max(0, position), states.size()).stream().anyMatch(state -> state.rows() == null);
    }

    /**
     * Returns the first position from this one on at which the query had these rows. A failed query matches any rows.
     */
    int find(Map<Row, Integer> rows, int from) {
        for (int i = from; i < states.size(); i++) {
            Map<Row, Integer> there = states.get(i).rows();
            if (there == null || there.equals(rows)) {
                return i;
            }
        }
        return NONE;
    }

    /** Describes the latest result. */
    String describeLatest() {
        return String.valueOf(states.get(latest()).rows());
    }

    boolean isLatest(Map<Row, Integer> rows) {
        return find(rows, latest()) != NONE;
    }

    @Override
    public String toString() {
        return machine + ": " + query.statement();
    }
}
