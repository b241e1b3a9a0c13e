package dev.corrosion.simulation.scenarios;

import dev.corrosion.ActorId;
import dev.corrosion.NodeStatus;
import dev.corrosion.query.OracleQueries.OracleQuery;
import dev.corrosion.simulation.simulator.Machine;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.ToIntBiFunction;

/** Versions and query results of one machine after each of its commits. */
final class OracleHistory {

    /**
     * Versions that a machine held after a commit.
     *
     * @param versions versions of all actors, except own ones that are not flushed yet
     * @param own those, and other own versions
     */
    private record Moment(Map<ActorId, NodeStatus.Versions> versions, Set<Long> own) {

        /** Returns whether all versions up to this one were present. */
        boolean hasAllUpTo(ActorId actor, long version) {
            NodeStatus.Versions held = versions.get(actor);
            return held != null
                    && held.head() >= version
                    && (held.gaps().isEmpty() || held.gaps().get(0).first() > version);
        }

        boolean has(ActorId actor, long version) {
            NodeStatus.Versions held = versions.get(actor);
            return held != null
                    && held.head() >= version
                    && held.gaps().stream().noneMatch(gap -> gap.first() <= version && version <= gap.last());
        }
    }

    private final Machine machine;
    private final List<QueryStates> queries = new ArrayList<>();

    private final List<Moment> moments = new ArrayList<>();

    /** First moment of the current run. */
    private int runStart;

    OracleHistory(Machine machine) {
        this.machine = machine;
    }

    QueryStates follow(OracleQuery query) {
        QueryStates states = new QueryStates(machine, query, moments.size());
        queries.add(states);
        observe();
        return states;
    }

    /** Records the start of the node, which may have lost versions. */
    void begin() {
        runStart = moments.size();
        observe();
    }

    void observe() {
        queries.removeIf(QueryStates::isHuge);
        moments.add(new Moment(machine.process().node().status().versions(), new HashSet<>()));
        queries.forEach(QueryStates::observe);
    }

    /** Returns the number of moments. */
    int size() {
        return moments.size();
    }

    /** Records that the last commit was this own version. */
    void addOwnVersion(long version) {
        moments.get(moments.size() - 1).own().add(version);
    }

    /**
     * Returns the position of the query when all versions up to these were first present in this run, or {@link
     * QueryStates#NONE}.
     */
    int positionOfAllUpTo(QueryStates states, Map<ActorId, Long> versions) {
        return latest(
                states,
                versions,
                (actor, version) -> first(moment -> moment.hasAllUpTo(actor, version), actor, version));
    }

    /**
     * Returns the position of the query when this version was first present in this run, or {@link QueryStates#NONE}.
     */
    int positionOf(QueryStates states, ActorId actor, long version) {
        return latest(states, Map.of(actor, version), (of, one) -> first(moment -> moment.has(of, one), of, one));
    }

    private int latest(QueryStates states, Map<ActorId, Long> versions, ToIntBiFunction<ActorId, Long> first) {
        int position = 0;
        for (Map.Entry<ActorId, Long> each : versions.entrySet()) {
            int moment = first.applyAsInt(each.getKey(), each.getValue());
            if (moment == QueryStates.NONE) {
                return QueryStates.NONE;
            }
            position = Math.max(position, states.positionAt(moment));
        }
        return position;
    }

    private int first(Predicate<Moment> condition, ActorId actor, long version) {
        boolean isOwn = actor.equals(machine.process().node().actorId());
        for (int i = runStart; i < moments.size(); i++) {
            Moment moment = moments.get(i);
            if (condition.test(moment) || (isOwn && moment.own().contains(version))) {
                return i;
            }
        }
        return QueryStates.NONE;
    }
}
