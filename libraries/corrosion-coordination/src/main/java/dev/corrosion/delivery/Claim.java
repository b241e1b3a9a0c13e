package dev.corrosion.delivery;

import dev.corrosion.Member;
import dev.corrosion.NodeStatus;
import dev.corrosion.SyncState;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether this instance runs a one-time job. A state machine without clocks and threads.
 *
 * <p>An instance writes a claim, waits until the other instances have it, and then looks for theirs. Of two that claim at the same
 * time, at least one therefore sees the other. The one with the greater actor ID withdraws, unless it has begun, and the other one
 * waits for that. An instance that is down may only be cut off, so it counts for {@link #PATIENCE}, with or without a claim.
 */
final class Claim {

    /** How long an instance that cannot be reached keeps the others from running the job. */
    static final Duration PATIENCE = Duration.ofMinutes(1);

    /**
     * Another member.
     *
     * @param since when this node has seen its state change
     */
    record Peer(
            String id, String name, String address, Member.State state, long started, long since, boolean isWritable) {

        boolean isPresent() {
            return state == Member.State.ALIVE || state == Member.State.SUSPECT;
        }

        @Override
        public String toString() {
            return name + " (" + address + ")";
        }
    }

    /**
     * What the node knows.
     *
     * @param notes the claims and records of the job
     * @param isMarked whether a mark shows that the job has run
     * @param isRequested whether other instances are about to run a scheduled job of this name, which they may do without a claim
     * @param versions by actor ID; read after the notes
     */
    record View(
            RunRecord.Author self,
            SyncState sync,
            List<Peer> peers,
            List<RunRecord> notes,
            boolean isMarked,
            boolean isRequested,
            Map<String, NodeStatus.Versions> versions,
            long millis,
            long nanos) {}

    enum Action {
        WAIT,
        /** Delete the obsolete claims, write a new one, and report who has it to {@link #confirmed}. */
        CLAIM,
        /** Delete the obsolete claims. */
        WITHDRAW,
        BEGIN,
        /** The job has run, and this node has its writes. */
        SKIP
    }

    /**
     * @param reason what the instance waits for; empty if that is not worth telling
     * @param isTrouble whether the reason is a fault
     */
    record Step(Action action, List<RunRecord> obsolete, String reason, boolean isTrouble) {

        static Step of(Action action) {
            return new Step(action, List.of(), "", false);
        }

        static Step waitFor(String reason, boolean isTrouble) {
            return new Step(Action.WAIT, List.of(), reason, isTrouble);
        }
    }

    private record Deadline(long nanos, Instant time) {}

    private final String group;

    /** By what is waited for. Each decision drops those that it has not asked for, so a wait begins again if its cause returns. */
    private Map<String, Deadline> deadlines = new HashMap<>();

    private Map<String, Deadline> asked = new HashMap<>();

    /** The last known version of each node that has run the job, when it was first seen to have finished. */
    private final Map<String, Long> heads = new HashMap<>();

    /** The last known version of each instance when this one was first about to begin. */
    private final Map<String, Long> earlier = new HashMap<>();

    private final Set<String> confirmers = new HashSet<>();
    private @Nullable Long own;
    private int rounds;
    private long confirmedAt;

    Claim(String group) {
        this.group = group;
    }

    /** Notes that these members have the claim with this number, which has replaced any earlier one. */
    void confirmed(long claim, Collection<String> members, long nanos) {
        if (confirmers.addAll(members) || own == null) {
            confirmedAt = nanos;
        }
        own = claim;
        rounds++;
    }

    Step next(View view) {
        asked = new HashMap<>();
        Step step = decide(view);
        deadlines = asked;
        return step;
    }

    private Step decide(View view) {
        List<RunRecord> claims =
                view.notes().stream().filter(RunRecord::isClaim).toList();
        List<RunRecord> mine = claims.stream()
                .filter(claim -> claim.author().node().equals(view.self().node()))
                .toList();
        if (mine.stream().noneMatch(claim -> Long.valueOf(claim.id()).equals(own))) {
            own = null;
            rounds = 0;
            confirmers.clear();
            earlier.clear();
        }
        SyncState sync = view.sync();
        if (sync.unavailable().isPresent() || sync.copying()) {
            return Step.waitFor("waits for the data of the cluster", false);
        }
        Step withdraw = new Step(Action.WITHDRAW, mine, "", false);
        if (view.isMarked() || claims.size() < view.notes().size()) {
            return mine.isEmpty() || !sync.may(SyncState.Permission.WRITE) ? awaitWrites(view, claims) : withdraw;
        }
        List<RunRecord> others =
                claims.stream().filter(claim -> !mine.contains(claim)).toList();
        List<RunRecord> live =
                others.stream().filter(claim -> isLive(view, claim)).toList();
        if (!live.isEmpty()) {
            earlier.clear();
            boolean keeps = own != null
                    && live.stream()
                            .allMatch(claim ->
                                    claim.author().node().compareTo(view.self().node()) > 0);
            return mine.isEmpty() || keeps
                    ? Step.waitFor("waits for " + live.get(0).author() + ", which has claimed it", false)
                    : withdraw;
        }
        if (view.isRequested()) {
            return Step.waitFor("waits for the instances on which it is a scheduled job", false);
        }
        return obstacle(view, others).orElseGet(() -> claim(view, claims));
    }

    private static Optional<Peer> peer(View view, RunRecord note) {
        return view.peers().stream()
                .filter(peer -> peer.id().equals(note.author().node()))
                .findFirst();
    }

    private static boolean isLive(View view, RunRecord claim) {
        return peer(view, claim)
                .filter(peer ->
                        peer.isPresent() && peer.started() == claim.author().started())
                .isPresent();
    }

    /** A record can overtake the writes before it, and those of callbacks follow it until the claim is deleted. */
    private Step awaitWrites(View view, List<RunRecord> claims) {
        for (RunRecord run : view.notes()) {
            if (run.isClaim()) {
                continue;
            }
            String node = run.author().node();
            Step wait = Step.waitFor("waits for the writes of " + run.author() + ", which has run it", false);
            // An instance that cannot write cannot delete its claim, but has no further writes either.
            if (claims.stream().anyMatch(claim -> claim.author().equals(run.author()) && isLive(view, claim))
                    && peer(view, run).filter(Peer::isWritable).isPresent()) {
                return wait;
            }
            NodeStatus.Versions versions = view.versions().get(node);
            if (versions == null) { // the record was moved here from another database
                continue;
            }
            long last = heads.computeIfAbsent(node, key -> versions.head());
            boolean lacks = versions.gaps().stream().anyMatch(gap -> gap.last() > run.version() && gap.first() <= last);
            // Writes that were lost with their node must not hold up each later start. Health reports missing versions.
            if (lacks
                    && (peer(view, run).filter(Peer::isPresent).isPresent()
                            || pending(view, "writes " + node, run.millis()).isPresent())) {
                return wait;
            }
        }
        return Step.of(Action.SKIP);
    }

    /** Returns the longest wait for what this node cannot reach. All of them pass at the same time. */
    private Optional<Step> obstacle(View view, List<RunRecord> lost) {
        SyncState sync = view.sync();
        boolean isUnconnected = sync.phase() == SyncState.Phase.UNCONNECTED;
        if (!sync.isReady() || (isUnconnected && !sync.first())) {
            return Optional.of(Step.waitFor("cannot begin, since " + sync.reason(), true));
        }
        List<Map.Entry<Deadline, String>> waits = new ArrayList<>();
        for (RunRecord claim : lost) {
            Optional<Peer> peer = peer(view, claim).filter(known -> !known.isPresent());
            if (peer.filter(known -> known.state() == Member.State.LEFT).isEmpty()) {
                pending(
                                view,
                                "claim " + claim.author().node(),
                                peer.map(Peer::since).orElse(view.millis()))
                        .ifPresent(end -> waits.add(Map.entry(
                                end,
                                "was claimed by " + claim.author() + ", which is lost. Unless that instance returns,"
                                        + " another one takes over")));
            }
        }
        for (Peer peer : view.peers()) {
            if (peer.state() == Member.State.DOWN && mayBeInstance(view, peer) && !confirmers.contains(peer.id())) {
                boolean hasClaim =
                        lost.stream().anyMatch(claim -> claim.author().node().equals(peer.id()));
                pending(view, "down " + peer.id(), peer.since())
                        .filter(end -> !hasClaim)
                        .ifPresent(end -> waits.add(Map.entry(
                                end,
                                "waits for " + peer
                                        + ", which is down and may only be cut off. It begins without it")));
            }
        }
        if (!sync.isCurrent() && !isUnconnected) {
            // If the last event was the loss of a member, the wait for that member is enough. One that has returned may
            // have a record.
            long since = view.peers().stream()
                    .max(Comparator.comparingLong(Peer::since))
                    .filter(peer -> peer.state() == Member.State.DOWN && sync.hasCaughtUp())
                    .map(Peer::since)
                    .orElse(view.millis());
            Optional<Deadline> end = pending(view, "data", since);
            if (waits.isEmpty() && end.isPresent()) {
                return Optional.of(
                        until(view, end.get(), "waits, since " + sync.reason() + ". It begins at the latest", false));
            }
        }
        return waits.stream()
                .max(Comparator.comparingLong(wait -> wait.getKey().nanos() - view.nanos()))
                .map(wait -> until(view, wait.getKey(), wait.getValue(), true));
    }

    private static Step until(View view, Deadline end, String reason, boolean isTrouble) {
        long seconds = Duration.ofNanos(end.nanos() - view.nanos()).toSeconds() + 1;
        return Step.waitFor(reason + " at " + end.time() + ", in " + seconds + " s", isTrouble);
    }

    private Step claim(View view, List<RunRecord> claims) {
        if (own == null) {
            return new Step(Action.CLAIM, claims, "", false);
        }
        // A member that cannot write cannot claim either.
        List<Peer> silent = view.peers().stream()
                .filter(peer -> peer.isPresent() && peer.isWritable() && !confirmers.contains(peer.id()))
                .filter(peer -> isInstance(view, peer)
                        || (mayBeInstance(view, peer)
                                && pending(view, "silent " + peer.id(), view.millis())
                                        .isPresent()))
                .toList();
        if (!silent.isEmpty()) {
            return new Step(Action.CLAIM, claims, "waits until " + silent + " have confirmed its claim", rounds > 2);
        }
        // The claim of an instance that has just joined may be on its way, while neither knows of the other.
        boolean isSettled = view.nanos() - confirmedAt >= Instances.SETTLING_NANOS
                || view.peers().stream().noneMatch(Peer::isPresent);
        if (!isSettled) {
            return Step.of(Action.WAIT);
        }
        List<Peer> ahead = view.peers().stream()
                .filter(peer -> mayBeInstance(view, peer) && awaitsEarlierWrites(view, peer))
                .toList();
        return ahead.isEmpty()
                ? Step.of(Action.BEGIN)
                : Step.waitFor("waits for the writes of " + ahead + ", which may have run it", false);
    }

    /** The deletion of a claim can overtake a large transaction with the record, so that this node sees neither for a while. */
    private boolean awaitsEarlierWrites(View view, Peer peer) {
        NodeStatus.Versions versions = view.versions().get(peer.id());
        if (versions == null) {
            return false;
        }
        long last = earlier.computeIfAbsent(peer.id(), key -> versions.head());
        return versions.gaps().stream().anyMatch(gap -> gap.first() <= last)
                && ((peer.isPresent() && isInstance(view, peer))
                        || pending(view, "gaps " + peer.id(), peer.isPresent() ? view.millis() : peer.since())
                                .isPresent());
    }

    private static boolean isInstance(View view, Peer peer) {
        return peer.name().equals(view.self().name());
    }

    /** Nodes are named after their application by default. With other names, any member may belong to this one. */
    private boolean mayBeInstance(View view, Peer peer) {
        return isInstance(view, peer) || !view.self().name().equals(group);
    }

    /** Returns the end of the patience with something that has begun at this time; empty if it is over. */
    private Optional<Deadline> pending(View view, String cause, long since) {
        Deadline end = deadlines.get(cause);
        if (end == null) {
            Duration left = PATIENCE.minusMillis(Math.min(Math.max(0, view.millis() - since), PATIENCE.toMillis()));
            end = new Deadline(
                    view.nanos() + left.toNanos(),
                    Instant.ofEpochMilli(view.millis()).plus(left).truncatedTo(ChronoUnit.SECONDS));
        }
        asked.put(cause, end);
        return end.nanos() - view.nanos() > 0 ? Optional.of(end) : Optional.empty();
    }
}
