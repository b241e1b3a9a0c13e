package dev.corrosion.sync;

import dev.corrosion.ActorId;
import dev.corrosion.sync.SnapshotEvent.Gain;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Decides when a node takes a snapshot: by choice, if that is less work than the missing versions, or to recover, if it has missed
 * deletions whose tombstones are collected (G3).
 *
 * <p>States of the transfer and their transitions. A node takes a snapshot by choice while IDLE. While COOLING_DOWN, it takes only
 * one that is twice as large as the last:
 *
 * <pre>
 *   any          -> COPYING       a transfer begins: by choice, to recover, or for an operator
 *   COPYING      -> IDLE          it has broken off, for the first or second time in a row
 *   COPYING      -> COOLING_DOWN  it has ended in any other way
 *   COOLING_DOWN -> IDLE          after ten minutes
 * </pre>
 *
 * <p>States of the recovery and their transitions. It ignores the cool-down, since versions cannot help:
 *
 * <pre>
 *   READY           -> EARLY    behind a peer without having a horizon; three times at most
 *   READY           -> BEHIND   behind a peer for the grace time
 *   READY           -> MERGING  parted from a peer for one, two or three grace times, as is this node's turn
 *   EARLY           -> READY    the attempt has ended
 *   BEHIND, MERGING -> READY    the attempt has succeeded
 *   MERGING         -> PAUSING  the attempt has failed
 *   BEHIND          -> PAUSING  the same, and writes are refused until the database is replaced
 *   PAUSING         -> READY    after a grace time for each failure, ten at most, or when the database is replaced
 * </pre>
 *
 * <p>Not thread-safe: one owner calls {@link #on}. Time is in nanoseconds of any origin.
 */
public final class SnapshotScheduler {

    /** Time for the comparisons with the members of this region, one of which may have the data too. */
    private static final Duration WAIT_FOR_NEARBY = Duration.ofSeconds(2);

    /** Pause after a transfer, whether it succeeded or not: a second snapshot would hardly be better. */
    private static final Duration COOL_DOWN = Duration.ofMinutes(10);

    /** Consecutive broken transfers before {@link #COOL_DOWN}: the peer may just have restarted. */
    private static final int MAX_BROKEN_OFF = 3;

    /** How long a mismatch must last before it counts: the node may just be joining. */
    private static final Duration LONGEST_GRACE = Duration.ofMinutes(1);

    /** Snapshots that a node without a horizon requests before a mismatch lasts: there may be no way to get one. */
    private static final int MAX_EARLY_COPIES = 3;

    /** Longest pause after a recovery that has failed, in grace times. */
    private static final int MAX_RETRY_PAUSE = 10;

    /** How long a node waits for the versions below a horizon, in grace times. */
    private static final int MAX_INCOMPLETE = 5;

    private enum Transfer {
        IDLE,
        COPYING,
        COOLING_DOWN
    }

    private enum Recovery {
        READY,
        EARLY,
        BEHIND,
        MERGING,
        PAUSING
    }

    private final Duration retention;
    private final Predicate<ActorId> isNeighbour;
    private final HorizonMismatches mismatches;

    private Transfer transfer = Transfer.IDLE;
    private long coolUntil;
    private int brokenOff;
    private long installedBytes;

    /** Whether this node started with an empty database and has lacked most of each peer since. */
    private boolean joining;

    private @Nullable Long waitingSince;

    private Recovery recovery = Recovery.READY;
    private long pauseUntil;
    private int attempts;
    private int failures;
    private boolean refusesWrites;
    private long completePeerAt;
    private boolean separationReported;

    /**
     * @param retention how long tombstones are kept
     * @param empty whether this node has nothing of others yet
     * @param isNeighbour whether a peer is present and regularly compares with this node
     */
    public SnapshotScheduler(Duration retention, boolean empty, Predicate<ActorId> isNeighbour, long now) {
        this.retention = retention;
        this.isNeighbour = isNeighbour;
        this.mismatches = new HorizonMismatches(grace(retention));
        this.joining = empty;
        this.completePeerAt = now;
    }

    private static Duration grace(Duration retention) {
        return retention.compareTo(LONGEST_GRACE) < 0 ? retention : LONGEST_GRACE;
    }

    /** Returns how long versions below a horizon are awaited. Their last holder may be gone. */
    public static Duration longestIncomplete(Duration retention) {
        return grace(retention).multipliedBy(MAX_INCOMPLETE);
    }

    public List<SnapshotEffect> on(SnapshotEvent event, long now) {
        List<SnapshotEffect> effects = new ArrayList<>();
        if (transfer == Transfer.COOLING_DOWN && now - coolUntil >= 0) {
            transfer = Transfer.IDLE;
        }
        if (recovery == Recovery.PAUSING && now - pauseUntil >= 0) {
            recovery = Recovery.READY;
        }
        if (event instanceof SnapshotEvent.Compared compared) {
            choose(compared, now, effects);
        } else if (event instanceof SnapshotEvent.Begun) {
            transfer = Transfer.COPYING;
        } else if (event instanceof SnapshotEvent.BrokenOff broken) {
            transfer = Transfer.IDLE;
            if (++brokenOff >= MAX_BROKEN_OFF || broken.untrusted()) {
                coolDown(now);
            }
        } else if (event instanceof SnapshotEvent.Ended ended) {
            installedBytes = ended.installedBytes();
            coolDown(now);
        } else if (event instanceof SnapshotEvent.Passed passed) {
            mismatches.forget(passed.peer());
        } else if (event instanceof SnapshotEvent.Behind behind) {
            behind(behind, now, effects);
        } else if (event instanceof SnapshotEvent.Parted parted) {
            parted(parted, now, effects);
        } else if (event instanceof SnapshotEvent.CompletePeerSeen) {
            completePeerAt = now;
        } else if (event instanceof SnapshotEvent.RecoveryEnded ended) {
            recoveryEnded(ended.succeeded(), now, effects);
        } else if (event instanceof SnapshotEvent.Replaced) {
            mismatches.clear();
            failures = 0;
            recovery = recovery == Recovery.PAUSING ? Recovery.READY : recovery;
            refusesWrites = false;
            effects.add(new SnapshotEffect.AcceptWrites());
        }
        return effects;
    }

    private void choose(SnapshotEvent.Compared compared, long now, List<SnapshotEffect> effects) {
        joining &= compared.stillJoining();
        if (transfer == Transfer.COPYING) { // most of the versions will be in that snapshot
            return;
        }
        boolean wanted = compared.gain() == Gain.YES || (joining && compared.gain() == Gain.IF_JOINING);
        // A much smaller snapshot came from a peer that had just joined itself.
        boolean muchMore = installedBytes > 0 && installedBytes <= compared.peerBytes() / 2;
        if (!wanted || (transfer == Transfer.COOLING_DOWN && !muchMore)) {
            effects.add(new SnapshotEffect.TakeVersions());
        } else if (!compared.far() || !waitsForNearby(compared, now, effects)) {
            joining = false;
            waitingSince = null;
            effects.add(new SnapshotEffect.TakeSnapshot());
        }
    }

    private boolean waitsForNearby(SnapshotEvent.Compared far, long now, List<SnapshotEffect> effects) {
        if (waitingSince == null && !far.nearby().isEmpty()) {
            waitingSince = now;
            far.nearby().forEach(neighbour -> effects.add(new SnapshotEffect.Compare(neighbour, Duration.ZERO)));
            effects.add(new SnapshotEffect.Compare(far.peer(), WAIT_FOR_NEARBY));
        }
        return waitingSince != null && now - waitingSince < WAIT_FOR_NEARBY.toNanos();
    }

    private void coolDown(long now) {
        transfer = Transfer.COOLING_DOWN;
        coolUntil = now + COOL_DOWN.toNanos();
        brokenOff = 0;
    }

    /** Versions alone never bring a horizon to a node without one. Usually it is a new node that has met other new ones first. */
    private void behind(SnapshotEvent.Behind behind, long now, List<SnapshotEffect> effects) {
        if (mismatches.note(behind.peer(), now, false)) {
            recover(Recovery.BEHIND, behind.peer(), effects);
        } else if (!behind.hasHorizon() && attempts < MAX_EARLY_COPIES) {
            recover(Recovery.EARLY, behind.peer(), effects);
        }
    }

    /**
     * One node begins to merge, and the others take over its result: a second merge would only repeat the work. They
     * get their turns in case it fails.
     */
    private void parted(SnapshotEvent.Parted parted, long now, List<SnapshotEffect> effects) {
        separationReported &= partedFrom().isPresent();
        mismatches.note(parted.peer(), now, true);
        if (!separationReported && partedFrom().isPresent()) {
            separationReported = true;
            effects.add(new SnapshotEffect.ReportParted(parted.peer()));
        }
        int turnInPart = parted.lower().stream().allMatch(mismatches::isParted) ? 1 : 2;
        if (mismatches.hasLasted(parted.peer(), parted.mergesFirst() ? turnInPart : 3)) {
            recover(Recovery.MERGING, parted.peer(), effects);
        }
    }

    private void recover(Recovery next, ActorId peer, List<SnapshotEffect> effects) {
        if (recovery == Recovery.READY) {
            recovery = next;
            attempts++;
            effects.add(new SnapshotEffect.Recover(peer, next != Recovery.EARLY));
        }
    }

    private void recoveryEnded(boolean succeeded, long now, List<SnapshotEffect> effects) {
        if (succeeded || recovery == Recovery.EARLY) {
            recovery = Recovery.READY;
            return;
        }
        if (recovery == Recovery.BEHIND) {
            refusesWrites = true;
            effects.add(new SnapshotEffect.RefuseWrites());
        }
        recovery = Recovery.PAUSING;
        failures = Math.min(failures + 1, MAX_RETRY_PAUSE);
        pauseUntil = now + failures * grace(retention).toNanos();
    }

    public boolean refusesWrites() {
        return refusesWrites;
    }

    /** Returns a neighbour that has lastingly parted from this node. With any other peer, no comparison would end the mismatch. */
    public Optional<ActorId> partedFrom() {
        return mismatches.parted(isNeighbour);
    }

    /** Returns whether a recovery has failed, and no peer that is ahead has lately had the versions below its horizon. */
    public boolean lacksCompletePeer(long now) {
        return failures > 0
                && now - completePeerAt >= longestIncomplete(retention).toNanos();
    }
}
