package dev.corrosion.node.time;

import dev.corrosion.ActorId;
import dev.corrosion.Member;
import dev.corrosion.internal.QueuedLog;
import dev.corrosion.node.runtime.ActiveWarnings;
import dev.corrosion.node.runtime.MemberView;
import dev.corrosion.node.runtime.NodeContext;
import dev.corrosion.node.runtime.RateLimitedLog;
import dev.corrosion.node.runtime.SingleReplyExchange;
import dev.corrosion.protocol.Wire;
import dev.corrosion.protocol.membership.MemberRecord;
import dev.corrosion.protocol.message.ClockReading;
import dev.corrosion.transport.ExchangeResponder;
import dev.corrosion.transport.Peer;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * Measures how far the clocks of other members are from this node's, as NTP does, and warns of differences. It asks one member
 * after the other while the node has tables, since clocks decide between concurrent updates. On the event loop, unless stated otherwise.
 */
public final class ClockSkew {

    /** Difference from which clocks disagree. */
    private static final Duration TOLERANCE = Duration.ofSeconds(1);

    private static final Duration INTERVAL = Duration.ofSeconds(10);

    /** Members whose last measurement counts. A node with a wrong clock disagrees with whichever they are. */
    private static final int MAX_MEMBERS = 5;

    private static final QueuedLog log = new QueuedLog(ClockSkew.class);

    /**
     * A measurement.
     *
     * @param millis by how much the member's clock is ahead
     * @param errorMillis by how much that may be wrong: half of the round trip
     */
    record Offset(long millis, long errorMillis) {

        Offset plus(long more) {
            return new Offset(millis + more, errorMillis);
        }

        boolean agrees() {
            return Math.abs(millis) - errorMillis <= TOLERANCE.toMillis();
        }
    }

    private final NodeContext context;
    private final MemberView members;
    private final ActiveWarnings warnings;

    /** Oldest first, each against the monotonic clock, so that it stays true when the wall clock is set. */
    private final Map<ActorId, Offset> offsets = new LinkedHashMap<>();

    /** The members in {@link #offsets} that have a warning. */
    private final Set<ActorId> disagreeing = new HashSet<>();

    /** The measurements as of the last one. They outlast the presence of their members. */
    private List<Offset> last = List.of();

    private volatile double largestSeconds = Double.NaN;
    private boolean running;
    private int turn;

    public ClockSkew(NodeContext context, MemberView members) {
        this.context = context;
        this.members = members;
        this.warnings = new ActiveWarnings(new RateLimitedLog(log, RateLimitedLog.MAX_WARNINGS, context.loop()::now));
        members.addListener((before, after) -> meet(after));
    }

    /** Asks the first member at once, since it may leave before the next turn. */
    @SuppressWarnings("FutureReturnValueIgnored") // it does not fail
    private void meet(MemberRecord member) {
        if (offsets.isEmpty()
                && member.state() == Member.State.ALIVE
                && isNeeded()
                && present().equals(List.of(member))) {
            measure(member);
        }
    }

    /** Begins to measure if the schema needs it. Any thread, at the start and after each migration. */
    public void schemaChanged() {
        if (isNeeded()) {
            context.loop().execute(() -> {
                if (!running) {
                    running = true;
                    context.loop().schedule(INTERVAL.dividedBy(5), this::tick);
                }
            });
        }
    }

    private boolean isNeeded() {
        return !context.replica().tables().isEmpty();
    }

    @SuppressWarnings("FutureReturnValueIgnored") // it does not fail
    private void tick() {
        List<MemberRecord> present = neighbours();
        for (ActorId member : List.copyOf(offsets.keySet())) {
            if (present.stream().noneMatch(one -> one.id().equals(member))) {
                forget(member);
            }
        }
        List<MemberRecord> linked = present.stream()
                .filter(member -> members.neighbourhood().hasLinkTo(member.id()))
                .toList();
        if (!linked.isEmpty()) {
            // Each node begins at another member.
            MemberRecord next = linked.get(Math.floorMod(context.self().hashCode() + turn++, linked.size()));
            // The others are asked out of turn, so that a warning ends soon after its cause.
            linked.stream()
                    .filter(member -> member.equals(next) || disagreeing.contains(member.id()))
                    .forEach(this::measure);
        }
        context.loop().schedule(INTERVAL, this::tick);
    }

    /** Returns the members that can be asked without a handshake. */
    List<MemberRecord> neighbours() {
        return members.neighbours();
    }

    /** Returns the other members that are alive or suspect, ordered by ID. */
    List<MemberRecord> present() {
        return members.members().stream()
                .filter(MemberRecord::isPresent)
                .sorted(Comparator.comparing(MemberRecord::id))
                .toList();
    }

    /** Completes on the event loop. Is empty if the member does not answer. */
    CompletableFuture<Optional<Offset>> measure(MemberRecord member) {
        long begun = context.loop().now();
        return SingleReplyExchange.ask(
                        context.transport(),
                        member.address(),
                        new ClockReading(context.clock().millis()))
                .handleAsync(
                        (answer, failure) -> {
                            if (failure != null || !(answer.message() instanceof ClockReading theirs)) {
                                return Optional.empty();
                            }
                            long half = (context.loop().now() - begun) / 2_000_000;
                            Offset offset = new Offset(
                                    theirs.millis() + half - context.clock().millis(), half);
                            record(member, offset);
                            return Optional.of(offset);
                        },
                        context.loop()::execute);
    }

    private void record(MemberRecord member, Offset offset) {
        offsets.remove(member.id());
        offsets.put(member.id(), offset.plus(wallAhead()));
        if (offset.agrees()) {
            disagreeing.remove(member.id());
            warnings.end(member.id());
        } else {
            disagreeing.add(member.id());
            warnings.begin(
                    member.id(),
                    String.format(
                            Locale.ROOT,
                            "the clock of %s (%s) is %.1f s %s this node's: check the clocks of both machines. An earlier"
                                    + " update from the faster clock can replace a later one",
                            member.name(),
                            member.id().shortId(),
                            Math.abs(offset.millis()) / 1000.0,
                            offset.millis() > 0 ? "ahead of" : "behind"));
        }
        if (offsets.size() > MAX_MEMBERS) {
            // Otherwise a warning would come and go with the turns.
            forget(offsets.keySet().stream()
                    .filter(known -> !disagreeing.contains(known))
                    .findFirst()
                    .orElse(offsets.keySet().iterator().next()));
        }
        last = List.copyOf(offsets.values());
        updateLargest();
    }

    /** Returns by how many milliseconds the wall clock is ahead of the monotonic one, which changes when it is set. */
    private long wallAhead() {
        return context.clock().millis() - context.loop().now() / 1_000_000;
    }

    /**
     * Returns how the clocks of the members that were asked last would differ now. That the members have left does not make this
     * clock right. Empty once they are forgotten.
     */
    List<Offset> ofFormerMembers() {
        long ahead = wallAhead();
        return members.members().isEmpty()
                ? List.of()
                : last.stream().map(known -> known.plus(-ahead)).toList();
    }

    private void forget(ActorId member) {
        offsets.remove(member);
        disagreeing.remove(member);
        warnings.drop(member);
        updateLargest();
    }

    private void updateLargest() {
        long ahead = wallAhead();
        largestSeconds = offsets.values().stream()
                .map(known -> known.plus(-ahead))
                .mapToDouble(offset -> Math.max(0, Math.abs(offset.millis()) - offset.errorMillis()) / 1000.0)
                .max()
                .orElse(Double.NaN);
    }

    /** Tells a peer the time. Any thread. */
    public void answer(Peer peer, ExchangeResponder responder) {
        responder.sendLast(Wire.encode(new ClockReading(context.clock().millis()), peer.software()));
    }

    /** Returns the largest difference to the members that were asked last, in seconds; NaN if there is none. Any thread. */
    public double largestSeconds() {
        return largestSeconds;
    }

    /** Any thread. */
    public List<String> warnings() {
        return warnings.all();
    }
}
