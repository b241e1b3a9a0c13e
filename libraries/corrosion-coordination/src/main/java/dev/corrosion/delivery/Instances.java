package dev.corrosion.delivery;

import dev.corrosion.ActorId;
import dev.corrosion.Member;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * Decides which rows belong to this instance, so that two instances do not handle a row at the same time. Each one publishes
 * whom it has accepted. An instance begins a row only if
 *
 * <ul>
 *   <li>all others have accepted it, so that they know of it and leave it its rows, or have not answered for long, and
 *   <li>it has the highest weight for the row among the instances that it knows.
 * </ul>
 *
 * <p>Of two instances that begin a row, each would have to have the higher weight. Rows that an instance was already handling
 * when it accepted another one are named in its row and wait until they are done. Members that are down do not count, so in a
 * partition each side handles all rows. Nor do members that cannot write count, as long as another instance can.
 */
final class Instances {

    /** Time after the start during which this node may not know all running members yet. */
    static final long DISCOVERY_NANOS = Duration.ofSeconds(10).toNanos();

    /** Time to wait for the announcements of other instances that were started at the same moment. */
    static final long SETTLING_NANOS = Duration.ofSeconds(1).toNanos();

    /** Longest time for which a stopping instance waits for running instances to acknowledge its stop. */
    static final long LEAVING_NANOS = Duration.ofSeconds(5).toNanos();

    /** Request to wait for transactions of another instance. */
    record Awaited(ActorId node, List<Long> versions, long number) {}

    private record Arriving(long number, Instance instance) {}

    private final ActorId self;
    private final Instance own;
    private final Map<ActorId, Instance> others = new TreeMap<>();

    /** Announcements of other instances. Each takes effect when the transactions that it lists have arrived. */
    private final Map<ActorId, Arriving> arriving = new TreeMap<>();

    private final Waiting waiting = new Waiting();
    private Map<ActorId, Member> members = Map.of();
    private Set<ActorId> unwritable = Set.of();
    private boolean isRelieved;

    /** The members when this instance first left its rows to others; null since it can write. */
    private @Nullable Map<ActorId, Member> relievedAmong;

    /** Whether another query was in use when the rows were last assigned. */
    private boolean isOutdated;

    /** Time until which the other sides may not have noticed that this one is served again. */
    private long resumesAt;

    private boolean membersRead;
    private boolean othersRead;
    private long numbers;
    private long startedAt = -1;
    private long publishedAt = -1;
    private long leftAt = Backlog.NEVER;
    private @Nullable Instance published;

    /** Whether the row of this instance is missing in the table. */
    private boolean mustRepeat;

    /** Cache of the other running instances, valid until an event or {@link #liveUntil}; null if not computed. */
    private @Nullable Map<ActorId, Instance> live;

    private long liveUntil;

    /** Cache of {@link #sides(long)}, valid as long as {@link #live} is; null if not computed. */
    private @Nullable Set<Integer> sides;

    /** Cache of {@link #assignment}, valid until an event or {@link #assignedUntil}; null if not computed. */
    private @Nullable Assignment assigned;

    private long assignedUntil;

    /** @param own identity of this instance; what it has accepted is added */
    Instances(ActorId self, Instance own) {
        this.self = self;
        this.own = own;
    }

    /**
     * Takes over rows of the table.
     *
     * @param all whether these are all rows
     * @param rows instances by node; null for deleted ones
     * @return transactions to wait for
     */
    List<Awaited> changed(boolean all, Map<ActorId, @Nullable Instance> rows) {
        invalidate();
        othersRead |= all;
        if (all) {
            others.keySet().retainAll(rows.keySet());
            arriving.keySet().retainAll(rows.keySet());
        }
        List<Awaited> awaited = new ArrayList<>();
        rows.forEach((node, instance) -> {
            if (node.equals(self)) {
                mustRepeat |= instance == null; // deleted by a member that took this node for gone
            } else if (instance == null) {
                others.remove(node);
                arriving.remove(node);
            } else if (instance.versions().isEmpty()) {
                arriving.remove(node);
                others.put(node, instance);
            } else {
                arriving.put(node, new Arriving(++numbers, instance));
                awaited.add(new Awaited(node, instance.versions(), numbers));
            }
        });
        return awaited;
    }

    /** Clears the cached values. */
    private void invalidate() {
        live = null;
        assigned = null;
    }

    /** Called when the transactions have arrived, or will not. */
    void arrived(Awaited awaited) {
        invalidate();
        Arriving next = arriving.get(awaited.node());
        if (next != null && next.number() == awaited.number()) {
            arriving.remove(awaited.node());
            others.put(awaited.node(), next.instance());
        }
    }

    /** Returns whether an instance is back that was only unreachable, so that both sides may have handled the same rows. */
    boolean members(List<Member> now) {
        invalidate();
        Map<ActorId, Member> before = members;
        members = now.stream()
                .collect(Collectors.toMap(Member::id, member -> member, (one, other) -> other, TreeMap::new));
        membersRead = true;
        return others.keySet().stream().anyMatch(node -> {
            Member earlier = before.get(node);
            Member present = members.get(node);
            return earlier != null
                    && present != null
                    && !earlier.isPresent()
                    && present.isPresent()
                    && earlier.startedAt().equals(present.startedAt());
        });
    }

    /** Returns whether this node can write again, and may have missed that others have handled its rows. */
    boolean unwritable(Set<ActorId> now) {
        invalidate();
        boolean hasRecovered = unwritable.contains(self) && !now.contains(self);
        unwritable = now;
        if (hasRecovered) {
            isRelieved = false;
            relievedAmong = null;
        }
        return hasRecovered && !isAlone();
    }

    /** Returns whether this instance leaves its rows to others, because it cannot write. */
    boolean isRelieved() {
        return isRelieved;
    }

    /** A node that cannot write does not see new instances, so any member that has started meanwhile may have one. */
    private void updateRelief(Map<ActorId, Instance> live) {
        List<ActorId> staying = live.entrySet().stream()
                .filter(other -> !other.getValue().leaving())
                .map(Map.Entry::getKey)
                .toList();
        isRelieved = unwritable.contains(self)
                && (!unwritable.containsAll(staying)
                        || members.values().stream().anyMatch(this::mayHaveNewInstance));
        if (isRelieved && relievedAmong == null) {
            relievedAmong = members;
        }
    }

    private boolean mayHaveNewInstance(Member member) {
        if (relievedAmong == null || !member.isPresent() || unwritable.contains(member.id())) {
            return false;
        }
        Member earlier = relievedAmong.get(member.id());
        return earlier == null || !earlier.startedAt().equals(member.startedAt());
    }

    private boolean isLive(ActorId node, Instance instance, long now) {
        if (unwritable.contains(node) && !unwritable.contains(self)) {
            return false;
        }
        Member member = members.get(node);
        return member == null
                ? now < startedAt + DISCOVERY_NANOS
                : member.isPresent() && member.startedAt().toEpochMilli() == instance.started();
    }

    private Map<ActorId, Instance> live(long now) {
        Map<ActorId, Instance> known = live;
        if (known != null && now < liveUntil) {
            return known;
        }
        Map<ActorId, Instance> found = new TreeMap<>();
        others.forEach((node, instance) -> {
            if (isLive(node, instance, now)) {
                found.put(node, instance);
            }
        });
        live = found;
        sides = null;
        liveUntil = now < startedAt + DISCOVERY_NANOS ? startedAt + DISCOVERY_NANOS : Backlog.NEVER;
        return found;
    }

    /** Returns whether both the members and the table of instances have been read. */
    boolean isRead(long now) {
        if (membersRead && othersRead && startedAt < 0) {
            startedAt = now;
            invalidate();
        }
        return startedAt >= 0;
    }

    /** Returns the number of instances, with this one. */
    int size(long now) {
        return 1 + live(now).size();
    }

    /** Returns the rows for which this instance may start calls. */
    Assignment assignment(long now) {
        Assignment known = assigned;
        if (known == null || now >= assignedUntil) {
            known = assign(now);
            assigned = known;
            assignedUntil = nextTime(now);
        }
        return known;
    }

    private Assignment assign(long now) {
        Instance told = published;
        if (told == null || told.leaving() || publishedAt < 0 || now < settledAt()) {
            return Assignment.NOTHING;
        }
        Map<ActorId, Instance> live = live(now);
        updateRelief(live);
        if (isRelieved) {
            waiting.update(Set.of(), null, now);
            return Assignment.NOTHING;
        }
        if (arriving.entrySet().stream()
                .anyMatch(next -> !others.containsKey(next.getKey())
                        && isLive(next.getKey(), next.getValue().instance(), now))) {
            return Assignment.NOTHING;
        }
        Set<String> busy = new HashSet<>();
        Set<ActorId> silent = new HashSet<>();
        List<Long> rivals = new ArrayList<>();
        ActorId latest = latest(live);
        boolean isServed = isServed(live);
        for (Map.Entry<ActorId, Instance> other : live.entrySet()) {
            Instance instance = other.getValue();
            busy.addAll(instance.busy());
            if (!instance.leaving()) {
                if (!instance.accepted().contains(own.run())) {
                    silent.add(other.getKey());
                }
                if (instance.query() == own.query()) {
                    rivals.add(seed(other.getKey()));
                }
            }
        }
        if (isOutdated && isServed && !sides(now).isEmpty()) {
            resumesAt = now + SETTLING_NANOS;
        }
        isOutdated = !isServed;
        waiting.update(silent, isServed ? null : latest, now);
        return isServed && now >= resumesAt && !waiting.isNeeded(now)
                ? new Assignment(true, seed(self), rivals, busy)
                : Assignment.NOTHING;
    }

    /** Returns whether this instance must save rows that leave the result before their call: if its query is the one in use. */
    boolean keeps(long now) {
        return own.keeps() && isServed(live(now));
    }

    private boolean isServed(Map<ActorId, Instance> live) {
        return live.getOrDefault(latest(live), own).query() == own.query() || servesSides(live);
    }

    /**
     * Returns whether all queries of this shape are served. An instance without a shape may be of a release that serves only the
     * latest query, and would not leave rows to another side.
     */
    private boolean servesSides(Map<ActorId, Instance> live) {
        return own.shape() != 0
                && live.getOrDefault(latest(live), own).shape() == own.shape()
                && live.values().stream().allMatch(other -> other.leaving() || other.shape() != 0);
    }

    /** Returns the numbers of the queries with other parameters that are served beside that of this instance. */
    Set<Integer> sides(long now) {
        if (own.shape() == 0) {
            return Set.of();
        }
        Map<ActorId, Instance> live = live(now);
        Set<Integer> known = sides;
        if (known == null) {
            known = servesSides(live)
                    ? live.values().stream()
                            .filter(other ->
                                    !other.leaving() && other.shape() == own.shape() && other.query() != own.query())
                            .map(other -> RowState.query(other.query()))
                            .collect(Collectors.toCollection(TreeSet::new))
                    : Set.of();
            sides = known;
        }
        return known;
    }

    /** Returns whether no other instance stays, except on other sides. */
    boolean isLast(long now) {
        Set<Integer> beside = sides(now);
        return live(now).values().stream()
                .allMatch(other -> other.leaving() || beside.contains(RowState.query(other.query())));
    }

    /** Returns whether one of these members has been running while unreachable, so that old changes may arrive now. */
    boolean bringsHistory(List<Member> next) {
        return membersRead
                && next.stream().filter(Member::isPresent).anyMatch(member -> {
                    Member earlier = members.get(member.id());
                    return earlier == null
                            ? member.startedAt().toEpochMilli() < own.started()
                            : !earlier.isPresent() && earlier.startedAt().equals(member.startedAt());
                });
    }

    /** Returns what the operator should know about other instances now, or null. */
    @Nullable DeliveryEffect report(long now) {
        return waiting.report(now);
    }

    /** Returns the instance that was started last. Only instances with its query, or its shape, handle rows. */
    private ActorId latest(Map<ActorId, Instance> live) {
        ActorId node = self;
        Instance latest = own;
        for (Map.Entry<ActorId, Instance> entry : live.entrySet()) {
            Instance other = entry.getValue();
            if (!other.leaving()
                    && (other.started() > latest.started()
                            || (other.started() == latest.started() && other.query() > latest.query()))) {
                node = entry.getKey();
                latest = other;
            }
        }
        return node;
    }

    private static long seed(ActorId node) {
        return 31 * node.value().getMostSignificantBits() + node.value().getLeastSignificantBits();
    }

    private boolean isAlone() {
        return members.values().stream().noneMatch(Member::isPresent);
    }

    private long settledAt() {
        return isAlone() ? publishedAt : publishedAt + SETTLING_NANOS;
    }

    /** Returns the time from which {@link #assignment} may differ without an event. */
    long nextTime(long now) {
        long settled = publishedAt < 0 ? Backlog.NEVER : settledAt();
        long discovered = startedAt < 0 ? Backlog.NEVER : startedAt + DISCOVERY_NANOS;
        long released = leftAt == Backlog.NEVER ? Backlog.NEVER : leftAt + LEAVING_NANOS;
        return LongStream.of(settled, discovered, released, resumesAt, waiting.nextTime(now))
                .filter(time -> time > now)
                .min()
                .orElse(Backlog.NEVER);
    }

    /**
     * Returns the row of this instance if others must learn something new, or null.
     *
     * @param busy rows of others that this instance is still handling
     * @param leaving whether it begins nothing any more
     * @param versions its latest transactions
     */
    @Nullable Instance toPublish(Set<String> busy, boolean leaving, List<Long> versions, long now) {
        Set<String> accepted = new TreeSet<>();
        Set<String> gone = new HashSet<>();
        live(now).values().forEach(other -> (other.hasLeft() ? gone : accepted).add(other.run()));
        Instance told = published;
        if (!mustRepeat && (told == null ? leaving : isKnown(told, accepted, gone, busy, leaving))) {
            return null;
        }
        return new Instance(own.run(), own.started(), own.query(), own.shape(), accepted, busy, leaving, versions);
    }

    private static boolean isKnown(
            Instance told, Set<String> accepted, Set<String> gone, Set<String> busy, boolean leaving) {
        return told.leaving() == leaving
                && told.busy().equals(busy)
                && told.accepted().containsAll(accepted)
                && told.accepted().stream().noneMatch(gone::contains);
    }

    /** Called when this instance writes its announcement. It acts on the announcement at once, before the commit. */
    void publishing(Instance instance, long now) {
        invalidate();
        published = instance;
        mustRepeat = false;
        if (instance.hasLeft()) {
            leftAt = Math.min(leftAt, now);
        }
    }

    void published(long now) {
        if (publishedAt < 0) {
            invalidate();
            publishedAt = now;
        }
    }

    void notPublished() {
        mustRepeat = true;
    }

    /** Returns whether all others know that this instance leaves, and have what it wrote. */
    boolean isReleased(long now) {
        Instance told = published;
        return told == null
                || (leftAt != Backlog.NEVER && now >= leftAt + LEAVING_NANOS)
                || (told.hasLeft()
                        && live(now).values().stream()
                                .noneMatch(other -> other.accepted().contains(own.run())));
    }

    /** Returns the departed nodes whose announcements this instance deletes. Only the lowest actor ID does that. */
    List<ActorId> forgotten(long now) {
        boolean first = live(now).keySet().stream().allMatch(node -> node.compareTo(self) > 0);
        return others.keySet().stream()
                .filter(node -> first && now >= startedAt + DISCOVERY_NANOS)
                .filter(node -> {
                    Member member = members.get(node);
                    return member == null || member.state() == Member.State.LEFT;
                })
                .toList();
    }
}
