package dev.corrosion.node.replication;

import dev.corrosion.ActorId;
import dev.corrosion.crdt.replica.IncompleteRows.Evidence;
import dev.corrosion.ledger.ActorVersions;
import dev.corrosion.ledger.RangeSet;
import dev.corrosion.sync.SyncEvent;
import dev.corrosion.sync.SyncScheduler;
import dev.corrosion.sync.VersionSets;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Holds received versions back until readers may see them (rule R5).
 *
 * <ul>
 *   <li>A pushed version is as its author wrote it. It waits for the earlier versions of that author, and for the
 *       inserts of the rows that it updates. A fetched version that is known to be intact counts as pushed.
 *   <li>Another one may have lost cells to any other version of the peer (rule R3). So a fetch waits for
 *       everything that the peer had at its end, and all of that is applied together.
 * </ul>
 *
 * <p>Beyond the bounds, versions are applied out of order. {@link #release} decides inside a transaction and may run
 * again if that is rolled back; versions leave the queue only with {@link #committed}. Not thread-safe.
 */
final class HoldBackQueue {

    /** Longest wait. It covers a failed request and the round of anti-entropy that follows. */
    static final Duration MAX_DELAY = Duration.ofSeconds(15);

    /** Longest wait of a version that changes one of the {@link PriorityTables}. */
    static final Duration MAX_PRIORITY_DELAY = Duration.ofMillis(500);

    /** Estimated size of all versions in memory. */
    static final long MAX_BYTES = 16L << 20;

    /** Fetches and comparisons that wait. */
    static final int MAX_FETCHES = 256;

    /** A longer time between two events is a pause of this process, in which nothing could arrive. */
    private static final Duration MAX_STEP = Duration.ofSeconds(1);

    /** Time for which the node counts as inconsistent if what it has skipped does not arrive. */
    private static final Duration MAX_INCONSISTENT = Duration.ofMinutes(1);

    private static final Comparator<PendingVersion> ORDER = Comparator.<PendingVersion, ActorId>comparing(
                    version -> version.actor)
            .thenComparingLong(version -> version.range.first());

    /** The transaction in which versions are applied. */
    interface Target {
        /** Returns the versions of an actor that are applied, including those of this transaction. */
        ActorVersions applied(ActorId actor);

        /** Returns the versions of an actor that were rejected as invalid. Nothing waits for them. */
        RangeSet rejected(ActorId actor);

        /** Returns whether a pushed version updates a row whose insert is missing. */
        boolean lacksInsert(PendingVersion version) throws SQLException;

        /** Applies a version, unless it is applied already or does not fit. */
        void apply(PendingVersion version, Evidence evidence, boolean inOrder) throws SQLException;
    }

    /** The versions of one fetch. A comparison is a fetch without versions. */
    private static final class Fetch {
        final ActorId peer;
        final long since;
        final PendingVersions versions = new PendingVersions();

        /** Null until the peer has shown its ledger. */
        ApplyEvent.@Nullable Compared compared;

        /** Whether some of its versions have been applied without waiting. */
        boolean begun;

        boolean released;

        Fetch(ActorId peer, long since) {
            this.peer = peer;
            this.since = since;
        }

        Map<ActorId, RangeSet> needed() {
            return compared == null ? Map.of() : compared.needed();
        }
    }

    private final PendingVersions pushed = new PendingVersions();
    private final Map<Long, Fetch> fetches = new LinkedHashMap<>();

    /** Versions that the running transaction has dealt with. */
    private final Set<PendingVersion> released = new LinkedHashSet<>();

    /** Missing versions that were awaited in vain. Nothing waits for them again. */
    private final Map<ActorId, RangeSet> overdue = new TreeMap<>();

    /** Missing versions on which applied ones depend. */
    private final Map<ActorId, RangeSet> skipped = new TreeMap<>();

    private long skippedAt;

    /** Time until which applied versions may depend on unknown ones. */
    private long uncertainUntil;

    /** Nanoseconds without the pauses that occurred while versions waited. */
    private long now;

    private long lastEvent;

    private boolean joining;

    /** Last time at which the copy of a joining node has advanced. */
    private long copiedAt = -MAX_DELAY.toNanos();

    HoldBackQueue(long nanos) {
        this.lastEvent = nanos;
    }

    /** Advances the clock to this monotonic time, and returns its reading. */
    long advance(long nanos) {
        now += isEmpty() ? nanos - lastEvent : Math.min(nanos - lastEvent, MAX_STEP.toNanos());
        lastEvent = nanos;
        return now;
    }

    /** Restarts all waits, since a joining node is still getting the earlier versions with its copy. */
    void copyAdvanced() {
        copiedAt = now;
    }

    /** Sets whether the node refuses clients because it lacks the data. */
    void joining(boolean isJoining) {
        joining = isJoining;
    }

    void add(PendingVersion version) {
        ReceivedVersions received = version.received;
        (version.isIntact() ? pushed : fetch(received.task(), received.from()).versions).add(version);
    }

    private Fetch fetch(long task, ActorId peer) {
        return fetches.computeIfAbsent(task, number -> new Fetch(peer, now));
    }

    void compared(ApplyEvent.Compared compared) {
        if (fetches.containsKey(compared.task()) || (!pushed.isEmpty() && fetches.size() < MAX_FETCHES / 2)) {
            Fetch fetch = fetch(compared.task(), compared.peer());
            fetch.compared = compared;
            if (fetch.begun) {
                skip(compared.needed());
            }
        }
    }

    /** Drops the versions of a fetch, so that they are requested again. */
    void failed(long task) {
        Fetch fetch = fetches.remove(task);
        if (fetch != null && fetch.begun && fetch.compared == null) {
            uncertainUntil = now + MAX_INCONSISTENT.toNanos();
        }
    }

    /** Drops what was fetched from a peer: it may wait for versions that only the peer had. */
    void gone(ActorId peer) {
        fetches.values().removeIf(fetch -> fetch.peer.equals(peer) && fetch.compared != null);
    }

    /**
     * Drops the versions that may not be merged since the tombstone horizon has moved (rule G3).
     *
     * @return the peers that sent them
     */
    Set<ActorId> retain(Predicate<ReceivedVersions> admitted) {
        Set<ActorId> peers = new TreeSet<>();
        sets().forEach(set -> {
            List<PendingVersion> outdated = set.notAdmitted(admitted);
            outdated.forEach(version -> peers.add(version.received.from()));
            set.removeAll(outdated);
        });
        return peers;
    }

    /** Stops waiting for these versions. */
    void giveUp(ActorId actor, RangeSet versions) {
        if (overdue.getOrDefault(actor, RangeSet.EMPTY).ranges().size() < RejectedVersions.MAX_RANGES) {
            overdue.merge(actor, versions, RangeSet::plus);
        }
    }

    /** Drops all fetched versions. */
    void dropFetched() {
        List.copyOf(fetches.keySet()).forEach(this::failed);
        pushed.removeAll(pushed.all().stream()
                .filter(version -> version.received.fetched())
                .toList());
    }

    /** Drops all versions. */
    void clear() {
        dropFetched();
        pushed.removeAll(List.copyOf(pushed.all()));
    }

    /** Applies everything that need not or may not wait. */
    void release(Target target) throws SQLException {
        released.clear();
        fetches.values().forEach(fetch -> fetch.released = false);
        releasePushed(target);
        if (released.size() < pushed.all().size() || !fetches.isEmpty()) {
            int before = released.size();
            releaseTogether(ready(target), target);
            if (released.size() > before) {
                releasePushed(target);
            }
            before = released.size();
            enforceBounds(target);
            if (released.size() > before) {
                releasePushed(target);
            }
        }
    }

    /** Takes the place of {@link #release} in a transaction that applies only what another queue has released. */
    void passedBy(HoldBackQueue other, long nanos) {
        if (isEmpty()) { // otherwise this is a pause, since what the versions wait for cannot get the writer
            advance(nanos);
        }
        released.clear();
        fetches.values().forEach(fetch -> fetch.released = false);
        skip(other.skipped);
    }

    /** Returns the pushed versions with priority that have this age at a monotonic time. */
    List<PendingVersion> withPriority(Duration age, long nanos) {
        return olderThan(pushed.withPriority(), age.minusNanos(nanos - lastEvent));
    }

    private void releasePushed(Target target) throws SQLException {
        int before;
        do {
            before = released.size();
            for (NavigableMap<Long, PendingVersion> ofActor : pushed.byActor()) {
                for (PendingVersion version : ofActor.values()) {
                    if (!released.contains(version) && !releasePushed(version, target)) {
                        break;
                    }
                }
            }
        } while (released.size() > before && pushed.byActor().size() > 1); // one may have inserted the row of another
    }

    private boolean releasePushed(PendingVersion version, Target target) throws SQLException {
        RangeSet earlier = missingBefore(version, target);
        if (!awaited(version.actor, earlier, target).isEmpty() || target.lacksInsert(version)) {
            return false;
        }
        apply(version, Evidence.WHOLE, earlier.isEmpty(), target);
        return true;
    }

    private static RangeSet missingBefore(PendingVersion version, Target target) {
        long previous = version.range.first() - 1;
        ActorVersions applied = target.applied(version.actor);
        return applied.prefix() >= previous ? RangeSet.EMPTY : applied.applied().complement(previous);
    }

    /** Returns those of the missing versions that are worth waiting for. */
    private RangeSet awaited(ActorId actor, RangeSet missing, Target target) {
        return missing.isEmpty()
                ? missing
                : missing.minus(overdue.getOrDefault(actor, RangeSet.EMPTY)).minus(target.rejected(actor));
    }

    /** Returns the largest set of fetches that need nothing but each other and pushed versions. */
    private List<Fetch> ready(Target target) {
        List<Fetch> ready = new ArrayList<>(fetches.values());
        ready.removeIf(fetch -> fetch.compared == null);
        while (true) {
            Map<ActorId, RangeSet> here = numbers(ready);
            if (!ready.removeIf(fetch -> missing(fetch.needed(), here, target).entrySet().stream()
                    .anyMatch(entry ->
                            !awaited(entry.getKey(), entry.getValue(), target).isEmpty()))) {
                return ready;
            }
        }
    }

    /** Applies fetches with the pushed versions that they need. */
    private void releaseTogether(List<Fetch> group, Target target) throws SQLException {
        if (group.isEmpty()) {
            return;
        }
        Map<ActorId, RangeSet> needed = new TreeMap<>();
        group.forEach(fetch -> VersionSets.add(needed, fetch.needed()));
        Map<ActorId, RangeSet> missing = missing(needed, numbers(group), target);
        boolean complete = missing.isEmpty() && group.stream().allMatch(fetch -> fetch.compared != null);
        boolean consistent = complete
                && group.stream().allMatch(fetch -> fetch.compared != null && fetch.compared.consistent())
                && !isUncertain()
                && missing(skipped, needed, target).isEmpty();
        List<PendingVersion> versions = pushed.within(needed); // first, since they have lost nothing
        for (Fetch fetch : group) {
            versions.addAll(fetch.versions.all());
            fetch.released = true;
            fetch.begun |= fetch.compared == null;
        }
        versions.sort(ORDER);
        for (PendingVersion version : versions) {
            boolean proven = consistent && version.evidence() == Evidence.NONE;
            boolean update = consistent && version.evidence() == Evidence.ORIGINAL && target.lacksInsert(version);
            apply(
                    version,
                    proven || update ? Evidence.CONSISTENT : version.evidence(),
                    complete && missingBefore(version, target).isEmpty(),
                    target);
        }
        if (!versions.isEmpty()) {
            skip(missing);
        }
    }

    private void enforceBounds(Target target) throws SQLException {
        if (joining && waitingBytes() > MAX_BYTES && !isOlder(copiedAt, MAX_DELAY)) {
            // A joining node can fetch them after its copy.
            pushed.removeAll(pushed.all().stream()
                    .filter(version -> !version.received.fetched() && !released.contains(version))
                    .toList());
        }
        List<Fetch> waiting = fetches.values().stream()
                .filter(fetch -> !fetch.released && !fetch.versions.isEmpty())
                .toList();
        List<Fetch> ended =
                waiting.stream().filter(fetch -> fetch.compared != null).toList();
        if (waitingBytes() > MAX_BYTES || waiting.size() > MAX_FETCHES) {
            releaseTogether(waiting, target);
        }
        List<PendingVersion> late = olderThan(pushed.all(), waitingBytes() > MAX_BYTES ? Duration.ZERO : MAX_DELAY);
        List<Fetch> expired = ended.stream()
                .filter(fetch -> !fetch.released && hasWaited(fetch.since, MAX_DELAY))
                .toList();
        if (!late.isEmpty() || !expired.isEmpty()) {
            releaseTogether(ended, target);
            expired.forEach(fetch -> VersionSets.add(overdue, missing(fetch.needed(), Map.of(), target)));
            VersionSets.add(overdue, releaseEarly(withPredecessors(late), target));
        }
        List<PendingVersion> overtaking = olderThan(pushed.withPriority(), MAX_PRIORITY_DELAY);
        for (Fetch fetch : waiting) {
            if (overtaking.addAll(olderThan(fetch.versions.withPriority(), MAX_PRIORITY_DELAY))) {
                fetch.begun = true;
                skip(fetch.needed());
            }
        }
        releaseEarly(overtaking, target);
    }

    private List<PendingVersion> withPredecessors(List<PendingVersion> late) {
        Map<ActorId, RangeSet> upTo = new TreeMap<>();
        late.forEach(
                version -> upTo.merge(version.actor, RangeSet.EMPTY.plus(1, version.range.last()), RangeSet::plus));
        return pushed.within(upTo);
    }

    /** Applies versions without what they wait for, and returns the earlier ones of their authors that are missing. */
    private Map<ActorId, RangeSet> releaseEarly(List<PendingVersion> versions, Target target) throws SQLException {
        versions.sort(ORDER);
        Map<ActorId, RangeSet> earlier = new TreeMap<>();
        for (PendingVersion version : versions) {
            apply(version, version.evidence(), false, target);
            earlier.put(version.actor, missingBefore(version, target));
        }
        earlier.values().removeIf(RangeSet::isEmpty);
        skip(earlier);
        return earlier;
    }

    private void apply(PendingVersion version, Evidence evidence, boolean inOrder, Target target) throws SQLException {
        if (released.add(version)) {
            target.apply(version, evidence, inOrder);
        }
    }

    private void skip(Map<ActorId, RangeSet> versions) {
        if (!versions.isEmpty()) {
            VersionSets.add(skipped, versions);
            skippedAt = now;
        }
    }

    private List<PendingVersion> olderThan(Set<PendingVersion> arrived, Duration age) {
        return arrived.stream()
                .takeWhile(version -> hasWaited(version.since, age))
                .filter(version -> !released.contains(version))
                .collect(Collectors.toCollection(ArrayList::new));
    }

    private boolean hasWaited(long since, Duration time) {
        return isOlder(Math.max(since, copiedAt), time);
    }

    private boolean isOlder(long since, Duration age) {
        return now - since >= age.toNanos();
    }

    private long waitingBytes() {
        return bytes() - released.stream().mapToLong(version -> version.bytes).sum();
    }

    /** Returns the wanted versions that are neither applied nor among those at hand. */
    private static Map<ActorId, RangeSet> missing(
            Map<ActorId, RangeSet> wanted, Map<ActorId, RangeSet> atHand, Target target) {
        return VersionSets.missing(VersionSets.minus(wanted, atHand), target::applied);
    }

    /** Removes what the committed transaction has dealt with, and further copies of applied versions. */
    void committed(Target target) {
        pushed.removeAll(released);
        removeApplied(pushed, target);
        fetches.values().removeIf(fetch -> {
            if (fetch.released && fetch.compared != null) {
                return true;
            }
            fetch.versions.removeAll(released);
            removeApplied(fetch.versions, target);
            return fetch.compared != null
                    && fetch.versions.isEmpty()
                    && (pushed.isEmpty() || isOlder(fetch.since, MAX_DELAY));
        });
        released.clear();
        if (isOlder(skippedAt, MAX_INCONSISTENT)) {
            skipped.clear();
        }
        for (Map<ActorId, RangeSet> versions : List.of(overdue, skipped)) {
            versions.replaceAll(
                    (actor, numbers) -> numbers.minus(target.applied(actor).applied()));
            versions.values().removeIf(RangeSet::isEmpty);
        }
    }

    private static void removeApplied(PendingVersions versions, Target target) {
        if (!versions.isEmpty()) {
            Map<ActorId, RangeSet> numbers = versions.numbers();
            versions.removeAll(versions.within(VersionSets.minus(numbers, missing(numbers, Map.of(), target))));
        }
    }

    /** Returns the actors whose versions the held ones wait for. */
    List<SyncEvent.Awaited> awaited(Target target) {
        List<SyncEvent.Awaited> awaited = new ArrayList<>();
        for (NavigableMap<Long, PendingVersion> ofActor : pushed.byActor()) {
            PendingVersion first = ofActor.firstEntry().getValue();
            awaited.add(new SyncEvent.Awaited(first.received.from(), first.actor, first.since));
        }
        for (Fetch fetch : fetches.values()) {
            if (fetch.compared != null && !fetch.versions.isEmpty()) {
                missing(fetch.needed(), numbers(), target).keySet().stream()
                        .limit(SyncScheduler.MAX_CONCURRENT)
                        .forEach(actor -> awaited.add(new SyncEvent.Awaited(fetch.peer, actor, fetch.since)));
            }
        }
        return awaited;
    }

    /** Returns the numbers of all versions in the queue. */
    Map<ActorId, RangeSet> numbers() {
        return numbers(fetches.values());
    }

    private Map<ActorId, RangeSet> numbers(Collection<Fetch> some) {
        Map<ActorId, RangeSet> numbers = new TreeMap<>(pushed.numbers());
        some.forEach(fetch -> VersionSets.add(numbers, fetch.versions.numbers()));
        return numbers;
    }

    /** Returns the missing versions that were awaited in vain. */
    Map<ActorId, RangeSet> overdue() {
        return new TreeMap<>(overdue);
    }

    /** Returns for how many nanoseconds applied versions count as depending on missing ones, unless these arrive. */
    long inconsistentFor() {
        long until = Math.max(uncertainUntil, skipped.isEmpty() ? 0 : skippedAt + MAX_INCONSISTENT.toNanos());
        return hasBegunOpenFetch() ? MAX_INCONSISTENT.toNanos() : Math.max(0, until - now);
    }

    private boolean isUncertain() {
        return now < uncertainUntil || hasBegunOpenFetch();
    }

    private boolean hasBegunOpenFetch() {
        return !fetches.isEmpty() && fetches.values().stream().anyMatch(fetch -> fetch.begun && fetch.compared == null);
    }

    /** Returns for how long the oldest version has waited. */
    Duration longestWait() {
        return Duration.ofNanos(now
                - sets().flatMap(set -> set.all().stream().limit(1))
                        .mapToLong(version -> Math.max(version.since, copiedAt))
                        .min()
                        .orElse(now));
    }

    int size() {
        return sets().mapToInt(set -> set.all().size()).sum();
    }

    long bytes() {
        return sets().mapToLong(PendingVersions::bytes).sum();
    }

    boolean isEmpty() {
        return pushed.isEmpty() && fetches.isEmpty();
    }

    private Stream<PendingVersions> sets() {
        return Stream.concat(Stream.of(pushed), fetches.values().stream().map(fetch -> fetch.versions));
    }
}
