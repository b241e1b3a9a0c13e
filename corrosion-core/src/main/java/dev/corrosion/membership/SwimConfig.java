package dev.corrosion.membership;

import dev.corrosion.Member;
import dev.corrosion.MembershipOptions;
import dev.corrosion.protocol.MemberRecord;
import dev.corrosion.protocol.SwimCodec;

/**
 * Parameters of the failure detector, and how they scale with the size of the cluster. See docs/internals/membership.md.
 *
 * @param maxPacketBytes maximum size of a datagram
 */
public record SwimConfig(MembershipOptions options, int maxPacketBytes) {

    /** Round trips allowed for a direct ack: opening a link takes two, the ping one. */
    public static final int ROUND_TRIPS = 3;

    /**
     * Cluster size from which one more member is compared with in each exchange, because a few no longer represent the
     * cluster.
     */
    private static final int LARGE = 10_000;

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
     * Returns {@code probeInterval * (log10(n) - 1)} in nanoseconds within the configured limits; small clusters have
     * an interval of their own.
     */
    long probePeriodNanos(int members) {
        if (members <= MembershipOptions.SMALL) {
            return options.smallProbeInterval().toNanos();
        }
        double grown = options.probeInterval().toNanos() * Math.max(1, log10(members) - 1);
        return Math.min((long) grown, options.maxProbeInterval().toNanos());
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

    int indirectProbes(int members) {
        return options.indirectProbes() + (members >= LARGE ? 1 : 0);
    }

    int gossipFanout(int members) {
        return options.gossipFanout() + (members >= LARGE ? 1 : 0);
    }

    /** Returns the timeout of a confirmed suspicion: {@code multiplier * log10(n) * probeInterval(n)}. */
    long suspicionNanos(int members) {
        double time = options.suspicionMultiplier() * Math.max(1, log10(members)) * probePeriodNanos(members);
        return Math.max((long) time, options.minSuspicion().toNanos());
    }

    /** Returns how often one gossip entry is sent: {@code multiplier * ceil(log10(n + 1))}. */
    int transmissions(int members) {
        return options.retransmitMultiplier() * (int) Math.max(1, Math.ceil(log10(members + 1)));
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
