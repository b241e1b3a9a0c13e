package dev.corrosion.membership;

import dev.corrosion.ActorId;
import java.net.InetSocketAddress;

/** Timer of the state machine. Timers are values; one that no longer fits the state is ignored when it fires. */
public sealed interface SwimTimer {

    /** Probe the next member. */
    record ProbePeriod() implements SwimTimer {}

    /** An attempt of a probe has had no ack. */
    record ProbeTimeout(ActorId target, long probe) implements SwimTimer {}

    /** A ping on behalf of another member has not been answered. */
    record RelayTimeout(long relay) implements SwimTimer {}

    /** A suspect has not refuted in time. */
    record Suspicion(ActorId member, long due) implements SwimTimer {}

    /** Send the waiting rumors to the neighbours. */
    record FloodRound(long due) implements SwimTimer {}

    /** Exchange views if no member has joined or left for a while. */
    record ViewSettled() implements SwimTimer {}

    /** Exchange views. */
    record PushPullPeriod() implements SwimTimer {}

    /** Check the region. */
    record RegionPeriod() implements SwimTimer {}

    /** Try the seed nodes again. */
    record SeedRetry() implements SwimTimer {}

    /** A node that claims this node's identity has not answered. */
    record ClaimTimeout(InetSocketAddress address, long incarnation) implements SwimTimer {}
}
