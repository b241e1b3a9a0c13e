package dev.corrosion.node.members;

import dev.corrosion.ActorId;
import dev.corrosion.Row;
import dev.corrosion.internal.MemberQuery;
import dev.corrosion.protocol.membership.MemberRecord;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Sinks;
import reactor.core.scheduler.Scheduler;

/**
 * What the {@link MemberStore} has once all writes have succeeded, in memory. Answers a {@link MemberQuery} on any thread; is
 * changed on the event loop.
 */
public final class MemberRows {

    private record Shown(List<Row> details, List<String> unwritable) {
        List<Row> result(MemberQuery query) {
            return switch (query) {
                case DETAILS -> details;
                case UNWRITABLE ->
                    unwritable.stream().map(id -> Row.of(List.of("id"), id)).toList();
            };
        }
    }

    private final Map<String, Row> byId = new TreeMap<>();
    private final Set<String> unwritable = new TreeSet<>();
    private final Sinks.Many<Shown> changes = Sinks.many().replay().latest();
    private volatile Shown rows = new Shown(List.of(), List.of());
    private boolean changed = true;

    /** @param stored the result of {@link MemberQuery#DETAILS} in the database */
    MemberRows(List<Row> stored) {
        stored.forEach(row -> byId.put(String.valueOf(row.get("id")), row));
        publish();
    }

    /** Adds or updates a member, and returns the time since which it has been in its state. */
    long put(MemberRecord member, long now) {
        String id = member.id().toString();
        String state = member.state().name();
        Row before = byId.get(id);
        long since = before != null && state.equals(before.get("state")) ? before.getLong("since") : now;
        Row after = Row.of(
                MemberQuery.COLUMNS,
                id,
                state,
                member.startedAt(),
                since,
                member.name(),
                member.region(),
                member.address().getAddress().getHostAddress(),
                (long) member.address().getPort());
        changed |= !after.equals(byId.put(id, after));
        changed |= MemberStore.isUnwritable(member) ? unwritable.add(id) : unwritable.remove(id);
        return since;
    }

    void remove(ActorId id) {
        unwritable.remove(id.toString());
        changed |= byId.remove(id.toString()) != null;
    }

    /** Shows the changes since the last call. */
    synchronized void publish() {
        if (changed) {
            changed = false;
            rows = new Shown(List.copyOf(byId.values()), List.copyOf(unwritable));
            changes.emitNext(rows, Sinks.EmitFailureHandler.FAIL_FAST);
        }
    }

    public List<Row> query(MemberQuery query) {
        return rows.result(query);
    }

    /** Emits the result of a query, now and after every change. */
    public Flux<List<Row>> live(MemberQuery query, Scheduler subscribers) {
        return changes.asFlux()
                .onBackpressureLatest()
                .publishOn(subscribers, 1)
                .map(shown -> shown.result(query))
                .distinctUntilChanged();
    }

    /** Completes the live queries. */
    public synchronized void close() {
        changes.emitComplete(Sinks.EmitFailureHandler.FAIL_FAST);
    }
}
