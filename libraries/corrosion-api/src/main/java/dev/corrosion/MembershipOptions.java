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
 * @param gossipInterval interval of gossip while there are updates to send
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
        Duration gossipInterval,
        Duration compareInterval,
        Duration retention) {

    /** Maximum size of a small cluster, in which each node has a link to each other. */
    public static final int SMALL = 16;

    /** Default values. */
    public static final MembershipOptions DEFAULT = builder().build();

    public MembershipOptions {
        new OptionCheck("corrosion.cluster.membership.")
                .within(DurationRange.PROBE, "small-probe-interval", smallProbeInterval)
                .atMost("small-probe-interval", smallProbeInterval, "max-probe-interval", maxProbeInterval)
                .within(DurationRange.PROBE, "probe-interval", probeInterval)
                .atMost("probe-interval", probeInterval, "max-probe-interval", maxProbeInterval)
                .within(DurationRange.PROBE, "probe-timeout", probeTimeout)
                .atMost("probe-timeout", probeTimeout, "max-probe-timeout", maxProbeTimeout)
                .within(DurationRange.PROBE, "probe-slack", probeSlack)
                .atMost("probe-slack", probeSlack, "max-probe-timeout", maxProbeTimeout)
                .atLeast("indirect-probes", indirectProbes, 0)
                .atLeast("max-health-multiplier", maxHealthMultiplier, 1)
                .within(DurationRange.INTERVAL, "min-suspicion", minSuspicion)
                .atLeast("suspicion-multiplier", suspicionMultiplier, 1)
                .atLeast("suspicion-stretch", suspicionStretch, 1)
                .atLeast("confirmations", confirmations, 0)
                .within(DurationRange.PROBE, "gossip-interval", gossipInterval)
                .within(DurationRange.INTERVAL, "compare-interval", compareInterval)
                .within(DurationRange.TIMEOUT, "retention", retention);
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
        private Duration gossipInterval = Duration.ofMillis(100);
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

        public Builder gossipInterval(Duration gossipInterval) {
            this.gossipInterval = gossipInterval;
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
                    gossipInterval,
                    compareInterval,
                    retention);
        }
    }
}
