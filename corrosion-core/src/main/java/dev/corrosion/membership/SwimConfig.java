package dev.corrosion.membership;

import dev.corrosion.Member;
import dev.corrosion.MembershipOptions;
import dev.corrosion.protocol.SwimCodec;
import dev.corrosion.protocol.membership.MemberRecord;

/**
 * Parameters of the failure detector, and how they scale with the size of the cluster. See docs/internals/membership.md.
 *
 * @param maxPacketBytes maximum size of a datagram
 */
public record SwimConfig(MembershipOptions options, int maxPacketBytes) {

    /** Round trips allowed for a direct ack: opening a link takes two, the ping one. */
    public static final int ROUND_TRIPS = 3;

    /** Length of a probe in attempts: four, of which the last counts twice. */
    private static final int PROBE_UNITS = 5;

    /** Periods between two probes of a successor that answers. */
    private static final int WATCH_PERIODS = 4;

    /** Size of a packet with the largest sender record and the largest gossip entry. */
    private static final int MIN_PACKET_BYTES =
            SwimCodec.MAX_PACKET_OVERHEAD + 2 * (MemberRecord.MAX_NAME_BYTES + Member.MAX_REGION_BYTES + 80);

    public SwimConfig {
        if (maxPacketBytes < MIN_PACKET_BYTES) {
            throw new IllegalArgumentException(
                    "a packet needs at least " + MIN_PACKET_BYTES + " bytes, not " + maxPacketBytes);
        }
    }

    /**
     * Returns the time between two attempts of a probe. An ack takes one of the three round trips of the timeout, unless a link must be opened.
     * The lower bound lets a probe outlast an ordinary garbage collection.
     */
    long attemptNanos(long roundTripNanos) {
        return Math.max(
                options.probeInterval().toNanos() / 2,
                probeTimeoutNanos(roundTripNanos) / (roundTripNanos < 0 ? 1 : 2));
    }

    /** Returns the time between two probes of a successor that answers. */
    long watchNanos(int members) {
        return members <= MembershipOptions.SMALL
                ? options.smallProbeInterval().toNanos()
                : Math.min(
                        WATCH_PERIODS * options.probeInterval().toNanos(),
                        options.maxProbeInterval().toNanos());
    }

    /**
     * Returns {@code slack + 3 * roundTrip} in nanoseconds up to the maximum; a negative round-trip time is unknown.
     */
    long probeTimeoutNanos(long roundTripNanos) {
        return roundTripNanos < 0
                ? options.probeTimeout().toNanos()
                : Math.min(
                        options.probeSlack().toNanos() + ROUND_TRIPS * roundTripNanos,
                        options.maxProbeTimeout().toNanos());
    }

    /** Returns the timeout of a suspicion: {@code multiplier * log10(n) * probeInterval}, less the time of the probe. */
    long suspicionNanos(int members) {
        double time = options.suspicionMultiplier()
                * Math.max(1, log10(members))
                * options.probeInterval().toNanos();
        return Math.max(
                (long) time - PROBE_UNITS * options.probeInterval().toNanos() / 2,
                options.minSuspicion().toNanos());
    }

    long longestSuspicionNanos(int members) {
        return options.suspicionStretch() * suspicionNanos(members);
    }

    /** Returns {@code compareInterval * (log2(n) - 5)} from 64 members on. */
    long pushPullNanos(int members) {
        double log2 = log10(members) / log10(2);
        return (long) (options.compareInterval().toNanos() * Math.max(1, log2 - 5));
    }

    private static double log10(int members) {
        return Math.log10(Math.max(1, members));
    }
}
