package dev.corrosion.node.lookups;

import dev.corrosion.ActorId;
import dev.corrosion.internal.BackOff;
import dev.corrosion.ledger.ActorVersions;
import dev.corrosion.ledger.RangeSet;
import dev.corrosion.protocol.sync.LookupMessage;
import dev.corrosion.sync.VersionSets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Decides whom a follower asks, and whether lookups show the own copy or that of a source. Does no I/O, and is not thread-safe. Time is
 * in nanoseconds of any origin.
 */
final class FollowerStateMachine {

    /** Time for which an unused copy is kept, since long transactions often come in series. */
    static final Duration RETENTION = Duration.ofSeconds(30);

    /** A source holds a request for {@link SourceServer#HOLD}. */
    static final Duration CHANGES_TIMEOUT = Duration.ofSeconds(3);

    static final Duration COPY_TIMEOUT = Duration.ofSeconds(10);

    /** Time for which shown versions may be missing before the members are asked whether any has them. */
    static final Duration SEARCH_DELAY = Duration.ofSeconds(5);

    private static final int MAX_RANGES = 256;

    private static final BackOff PAUSE = new BackOff(Duration.ofMillis(100), Duration.ofSeconds(3));

    /** Time without a failure after which the pauses are short again. */
    private static final Duration STABLE = Duration.ofSeconds(10);

    /** Time without an answer after which the follower counts as having no source. */
    private static final Duration SILENCE = Duration.ofSeconds(5);

    /**
     * What the other components know at one moment.
     *
     * @param ownRequired an own version that a source must have before lookups leave the own copy, or 0
     * @param sources the members that may be asked, in groups of falling preference
     * @param own returns the versions of the own copy
     * @param isMember whether membership knows an actor. A source may have forgotten the others
     */
    record Facts(
            boolean behind,
            long ownRequired,
            List<List<ActorId>> sources,
            Supplier<Map<ActorId, ActorVersions>> own,
            Predicate<ActorId> isMember) {}

    sealed interface Effect {}

    /** Sends a {@link dev.corrosion.protocol.sync.LookupMessage.Request}. */
    record Ask(ActorId source, long number, long since, Map<ActorId, RangeSet> wanted) implements Effect {}

    /** Finds out which of these versions no member has, and reports them to {@link #searched}. */
    record Search(Map<ActorId, RangeSet> missing) implements Effect {}

    record ReturnToOwnCopy() implements Effect {}

    /** Drops the copy and this state machine. */
    record Finish() implements Effect {}

    private final ActorId self;
    private final Random random;
    private final Set<ActorId> tried = new HashSet<>();

    /** The versions of the copy in memory. */
    private final Map<ActorId, ActorVersions> copied = new TreeMap<>();

    /** Those of its versions that have not changed the rows, as far as the source has told. */
    private final Map<ActorId, RangeSet> unrelated = new TreeMap<>();

    private final Map<ActorId, RangeSet> lost = new TreeMap<>();

    /** The versions that may have changed what lookups have shown; null while they show the own copy. */
    private @Nullable Map<ActorId, RangeSet> shown;

    private @Nullable Ask pending;
    private @Nullable Ask answered;
    private boolean searching;
    private long requests;
    private int failures;
    private long deadline;
    private long pausedUntil;
    private long failedAt;
    private long answeredAt;
    private long neededAt;
    private long searchAt;

    /** @param shownBefore see {@link dev.corrosion.internal.PeerRowsReader#shownVersions} */
    FollowerStateMachine(ActorId self, Random random, @Nullable Map<ActorId, Long> shownBefore, long now) {
        this.self = self;
        this.random = random;
        this.pausedUntil = now;
        this.failedAt = now;
        this.answeredAt = now;
        this.neededAt = now;
        this.searchAt = now + SEARCH_DELAY.toNanos();
        if (shownBefore != null) {
            Map<ActorId, ActorVersions> versions = new TreeMap<>();
            shownBefore.forEach((actor, head) -> versions.put(actor, new ActorVersions(head, RangeSet.EMPTY)));
            this.shown = ofOthers(versions);
        }
    }

    List<Effect> tick(Facts facts, long now) {
        List<Effect> effects = new ArrayList<>();
        Ask waiting = pending;
        if (waiting != null
                && (now - deadline >= 0
                        || facts.sources().stream().noneMatch(group -> group.contains(waiting.source())))) {
            failed(now);
        }
        if (shown == null || (facts.behind() && source(now) != null)) {
            searchAt = now + SEARCH_DELAY.toNanos();
        } else {
            Map<ActorId, RangeSet> missing = missing(shown, facts.own().get());
            if (missing.isEmpty()) {
                shown = null;
                lost.clear();
                effects.add(new ReturnToOwnCopy());
            } else if (!searching && now - searchAt >= 0) {
                searching = true;
                effects.add(new Search(missing));
            }
        }
        if (isNeeded(facts)) {
            neededAt = now;
            if (pending == null && now - pausedUntil >= 0) {
                choose(facts.sources()).ifPresent(source -> effects.add(ask(source, facts, now)));
            }
        } else if (now - neededAt >= RETENTION.toNanos()) {
            effects.add(new Finish());
        }
        return effects;
    }

    private boolean isNeeded(Facts facts) {
        return facts.behind() || shown != null;
    }

    /** Prefers the last source, which needs to send no copy. */
    private Optional<ActorId> choose(List<List<ActorId>> sources) {
        List<ActorId> all = sources.stream().flatMap(List::stream).toList();
        if (tried.containsAll(all)) {
            tried.clear();
        }
        if (answered != null && all.contains(answered.source()) && !tried.contains(answered.source())) {
            return Optional.of(answered.source());
        }
        return sources.stream()
                .map(group -> group.stream().filter(id -> !tried.contains(id)).toList())
                .filter(group -> !group.isEmpty())
                .findFirst()
                .map(group -> group.get(random.nextInt(group.size())));
    }

    private Ask ask(ActorId source, Facts facts, long now) {
        long since = answered != null && answered.source().equals(source) ? answered.number() : 0;
        pending = new Ask(source, ++requests, since, lacking(since == 0 ? Map.of() : copied, facts));
        deadline = now + (since == 0 ? COPY_TIMEOUT : CHANGES_TIMEOUT).toNanos();
        return pending;
    }

    /** Returns whether the outcome of a request still counts. */
    boolean awaits(Ask ask) {
        return pending != null && pending.number() == ask.number();
    }

    /** Records that a part of the awaited answer has arrived. */
    void receiving(long now) {
        deadline = now + COPY_TIMEOUT.toNanos();
    }

    /** Records that the awaited request was refused, or has failed. */
    void failed(long now) {
        tried.add(Objects.requireNonNull(pending).source());
        pending = null;
        failures = now - failedAt >= STABLE.toNanos() && now - answeredAt < STABLE.toNanos() ? 0 : failures;
        failedAt = now;
        long pause = PAUSE.after(failures++).toNanos();
        pausedUntil = now + pause / 2 + random.nextLong(pause / 2);
    }

    /** Records that the awaited answer is in the copy. */
    void answered(LookupMessage.End end, long now) {
        answered = pending;
        pending = null;
        answeredAt = now;
        tried.clear();
        if (end.complete()) {
            copied.clear();
            unrelated.clear();
        }
        VersionSets.add(unrelated, end.unrelated());
        unrelated.values().removeIf(FollowerStateMachine::isScattered);
        copied.putAll(end.versions());
        copied.values().removeIf(versions -> versions.head() == 0);
    }

    /** Such unrelated versions are dropped to bound the memory. The return to the own copy then waits for them, too. */
    static boolean isScattered(RangeSet versions) {
        return versions.ranges().size() > MAX_RANGES;
    }

    /** Returns whether lookups need the copy in memory, and it would undo nothing that they have shown. */
    boolean mayShowCopy(Facts facts) {
        return isNeeded(facts) && lacking(copied, facts).isEmpty();
    }

    /** Records that lookups show the present state of the copy in memory. */
    void copyShown() {
        if (shown == null) {
            shown = new TreeMap<>();
        }
        VersionSets.add(shown, VersionSets.minus(ofOthers(copied), unrelated));
    }

    /** Records the result of a {@link Search}; it is empty if a member has not answered. */
    void searched(Map<ActorId, RangeSet> nowhere, long now) {
        searching = false;
        searchAt = now + SEARCH_DELAY.toNanos();
        if (shown != null) {
            VersionSets.add(lost, nowhere);
        }
    }

    boolean showsOwnCopy() {
        return shown == null;
    }

    /** Returns the member that has answered lately, if any. */
    @Nullable ActorId source(long now) {
        return answered != null && now - answeredAt < SILENCE.toNanos() ? answered.source() : null;
    }

    Map<ActorId, ActorVersions> copied() {
        return Collections.unmodifiableMap(copied);
    }

    private Map<ActorId, RangeSet> lacking(Map<ActorId, ActorVersions> ofSource, Facts facts) {
        Map<ActorId, RangeSet> lacking =
                missing(shown == null ? ofOthers(facts.own().get()) : shown, ofSource);
        lacking.keySet()
                .removeIf(actor ->
                        !ofSource.containsKey(actor) && !facts.isMember().test(actor));
        if (shown == null && facts.ownRequired() > 0) {
            lacking.putAll(
                    missing(Map.of(self, RangeSet.EMPTY.plus(facts.ownRequired(), facts.ownRequired())), ofSource));
        }
        return lacking;
    }

    private Map<ActorId, RangeSet> missing(Map<ActorId, RangeSet> wanted, Map<ActorId, ActorVersions> held) {
        return VersionSets.minus(
                VersionSets.missing(wanted, actor -> held.getOrDefault(actor, ActorVersions.NONE)), lost);
    }

    /** A node with a bad disk may be unable to send its own versions, so lookups do not wait for a source that has them. */
    private Map<ActorId, RangeSet> ofOthers(Map<ActorId, ActorVersions> held) {
        Map<ActorId, RangeSet> versions = new TreeMap<>();
        held.forEach((actor, ofActor) -> versions.put(actor, ofActor.applied()));
        versions.remove(self);
        return versions;
    }
}
