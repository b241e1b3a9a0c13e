package dev.corrosion;

import java.time.Duration;

/**
 * Membership options for typical networks. With every preset, probe timeouts adapt to the measured round-trip times, and
 * intervals to the size of the cluster. The presets differ in how long a member may be unreachable before it is declared
 * DOWN, and therefore in how soon a crash is detected. Use the same preset on all nodes.
 */
public enum MembershipPreset {

    /**
     * All nodes on one machine, for development and tests. Detects a crash within about two seconds. A process that pauses for
     * as long, for example on a busy machine, is declared DOWN, too.
     */
    LOCAL,

    /** Nodes in one data centre, or in several with reliable connections. Equal to {@link MembershipOptions#DEFAULT}. */
    LAN,

    /**
     * Nodes connected over the internet. Tolerates interruptions of several seconds, as when routes change, at the price of a
     * slower detection of crashes. Timeouts allow for variable latency and for round trips of up to 1.6 s.
     */
    WAN;

    /** Returns the options of this preset. */
    public MembershipOptions options() {
        return builder().build();
    }

    /** Returns a builder with the values of this preset. */
    @Internal
    public MembershipOptions.Builder builder() {
        return switch (this) {
            case LOCAL ->
                MembershipOptions.builder()
                        .smallProbeInterval(Duration.ofMillis(200))
                        .probeInterval(Duration.ofMillis(200))
                        .minSuspicion(Duration.ofSeconds(1))
                        .compareInterval(Duration.ofSeconds(5));
            case LAN -> MembershipOptions.builder();
            case WAN ->
                MembershipOptions.builder()
                        .probeTimeout(Duration.ofMillis(1500))
                        .probeSlack(Duration.ofMillis(200))
                        .maxProbeTimeout(Duration.ofSeconds(5))
                        .minSuspicion(Duration.ofSeconds(10));
        };
    }
}
