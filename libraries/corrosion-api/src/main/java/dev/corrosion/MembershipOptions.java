package dev.corrosion;

import java.time.Duration;

/**
 * Parameters of failure detection by SWIM with Lifeguard (Das et al., 2002; Dadgar et al., 2017). The defaults suit
 * clusters from two to about ten thousand nodes, on one machine or across continents; docs/internals/membership.md explains the
 * effect of each parameter. All nodes should use the same values, but different ones are harmless.
 *
 * @param smallProbeInterval interval of probes, each of one member, in clusters of at most {@link #SMALL} members
 * @param probeInterval time for two attempts of a probe. In clusters of more than 16 members, a member that answers is probed after four times this
 * @param maxProbeInterval maximum probe interval
 * @param probeTimeout timeout of a direct probe if the round-trip time is unknown
 * @param probeSlack time added to three round trips if the round-trip time is known
 * @param maxProbeTimeout maximum timeout of a probe
 * @param indirectProbes number of members that probe indirectly after a timeout
 * @param maxHealthMultiplier maximum factor by which a node extends its intervals and timeouts while it is short of processor time or bandwidth
 * @param minSuspicion minimum time for a suspect to refute the suspicion
 * @param suspicionMultiplier this time in probe intervals, multiplied by log10 of the size
 * @param suspicionStretch maximum factor by which the time to refute a suspicion is extended for a member that has refuted earlier ones
 * @param confirmations number of further accusers of a suspect that are passed on
 * @param retransmitMultiplier has no effect, since each update is sent once to each neighbour
 * @param gossipInterval interval of gossip while there are updates to send
 * @param gossipFanout has no effect, since updates go to the neighbours
 * @param compareInterval interval at which the list of members is compared with one member's, and lost members are
 *     contacted; grows with log2 of the size beyond 64
 * @param retention time after which members that are gone are forgotten
 */
public record MembershipOptions(
        Duration smallProbeInterval,
        Duration probeInterval,
        Duration maxProbeInterval,
        Duration probeTimeout,
        Duration probeSlack,
        Duration maxProbeTimeout,
        int indirectProbes,
        int maxHealthMultiplier,
        Duration minSuspicion,
        int suspicionMultiplier,
        int suspicionStretch,
        int confirmations,
        int retransmitMultiplier,
        Duration gossipInterval,
        int gossipFanout,
        Duration compareInterval,
        Duration retention) {

    private static final String PREFIX = "corrosion.cluster.membership.";

    /** Maximum size of a small cluster, in which each node has a link to each other. */
    public static final int SMALL = 16;

    /** Default values. */
    public static final MembershipOptions DEFAULT = builder().build();

    public MembershipOptions {
        DurationRange.refuse(DurationRange.PROBE.problem(smallProbeInterval), PREFIX + "small-probe-interval");
        DurationRange.refuse(DurationRange.PROBE.problem(probeInterval), PREFIX + "probe-interval");
        DurationRange.refuse(DurationRange.PROBE.problem(probeTimeout), PREFIX + "probe-timeout");
        DurationRange.refuse(DurationRange.PROBE.problem(gossipInterval), PREFIX + "gossip-interval");
        DurationRange.refuse(DurationRange.INTERVAL.problem(minSuspicion), PREFIX + "min-suspicion");
        DurationRange.refuse(DurationRange.INTERVAL.problem(compareInterval), PREFIX + "compare-interval");
        DurationRange.refuse(DurationRange.TIMEOUT.problem(retention), PREFIX + "retention");
        requireOrder(Duration.ofNanos(1), smallProbeInterval, maxProbeInterval, "probe interval of small clusters");
        requireOrder(Duration.ofNanos(1), probeInterval, maxProbeInterval, "probe interval");
        requireOrder(Duration.ofNanos(1), probeSlack, maxProbeTimeout, "probe slack");
        requireOrder(Duration.ofNanos(1), probeTimeout, maxProbeTimeout, "probe timeout");
        requireAtLeast(0, indirectProbes, "number of indirect probes");
        requireAtLeast(1, maxHealthMultiplier, "health multiplier");
        requireAtLeast(1, suspicionMultiplier, "suspicion multiplier");
        requireAtLeast(1, suspicionStretch, "stretch of a suspicion");
        requireAtLeast(0, confirmations, "number of confirmations");
        requireAtLeast(1, retransmitMultiplier, "retransmit multiplier");
        requireAtLeast(1, gossipFanout, "gossip fanout");
    }

    private static void requireOrder(Duration least, Duration value, Duration most, String what) {
        if (value.compareTo(least) < 0 || value.compareTo(most) > 0) {
            throw new IllegalArgumentException(
                    "the " + what + " must be from " + least + " to " + most + ", not " + value);
        }
    }

    private static void requireAtLeast(int least, int value, String what) {
        if (value < least) {
            throw new IllegalArgumentException("the " + what + " must be at least " + least + ", not " + value);
        }
    }

    /** Returns a builder with the default values. */
    public static Builder builder() {
        return new Builder();
    }

    /** Builder of options. Not thread-safe. */
    public static final class Builder {

        private Duration smallProbeInterval = Duration.ofMillis(500);
        private Duration probeInterval = Duration.ofMillis(300);
        private Duration maxProbeInterval = Duration.ofSeconds(1);
        private Duration probeTimeout = Duration.ofMillis(300);
        private Duration probeSlack = Duration.ofMillis(50);
        private Duration maxProbeTimeout = Duration.ofMillis(1500);
        private int indirectProbes = 3;
        private int maxHealthMultiplier = 8;
        private Duration minSuspicion = Duration.ofMillis(2500);
        private int suspicionMultiplier = 4;
        private int suspicionStretch = 6;
        private int confirmations = 3;
        private int retransmitMultiplier = 4;
        private Duration gossipInterval = Duration.ofMillis(100);
        private int gossipFanout = 3;
        private Duration compareInterval = Duration.ofSeconds(15);
        private Duration retention = Duration.ofHours(24);

        private Builder() {}

        public Builder smallProbeInterval(Duration smallProbeInterval) {
            this.smallProbeInterval = smallProbeInterval;
            return this;
        }

        public Builder probeInterval(Duration probeInterval) {
            this.probeInterval = probeInterval;
            return this;
        }

        public Builder maxProbeInterval(Duration maxProbeInterval) {
            this.maxProbeInterval = maxProbeInterval;
            return this;
        }

        public Builder probeTimeout(Duration probeTimeout) {
            this.probeTimeout = probeTimeout;
            return this;
        }

        public Builder probeSlack(Duration probeSlack) {
            this.probeSlack = probeSlack;
            return this;
        }

        public Builder maxProbeTimeout(Duration maxProbeTimeout) {
            this.maxProbeTimeout = maxProbeTimeout;
            return this;
        }

        public Builder indirectProbes(int indirectProbes) {
            this.indirectProbes = indirectProbes;
            return this;
        }

        public Builder maxHealthMultiplier(int maxHealthMultiplier) {
            this.maxHealthMultiplier = maxHealthMultiplier;
            return this;
        }

        public Builder minSuspicion(Duration minSuspicion) {
            this.minSuspicion = minSuspicion;
            return this;
        }

        public Builder suspicionMultiplier(int suspicionMultiplier) {
            this.suspicionMultiplier = suspicionMultiplier;
            return this;
        }

        public Builder suspicionStretch(int suspicionStretch) {
            this.suspicionStretch = suspicionStretch;
            return this;
        }

        public Builder confirmations(int confirmations) {
            this.confirmations = confirmations;
            return this;
        }

        public Builder retransmitMultiplier(int retransmitMultiplier) {
            this.retransmitMultiplier = retransmitMultiplier;
            return this;
        }

        public Builder gossipInterval(Duration gossipInterval) {
            this.gossipInterval = gossipInterval;
            return this;
        }

        public Builder gossipFanout(int gossipFanout) {
            this.gossipFanout = gossipFanout;
            return this;
        }

        public Builder compareInterval(Duration compareInterval) {
            this.compareInterval = compareInterval;
            return this;
        }

        public Builder retention(Duration retention) {
            this.retention = retention;
            return this;
        }

        public MembershipOptions build() {
            return new MembershipOptions(
                    smallProbeInterval,
                    probeInterval,
                    maxProbeInterval,
                    probeTimeout,
                    probeSlack,
                    maxProbeTimeout,
                    indirectProbes,
                    maxHealthMultiplier,
                    minSuspicion,
                    suspicionMultiplier,
                    suspicionStretch,
                    confirmations,
                    retransmitMultiplier,
                    gossipInterval,
                    gossipFanout,
                    compareInterval,
                    retention);
        }
    }
}
