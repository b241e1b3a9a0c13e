/**
 * Membership and failure detection: SWIM as a state machine. Events in, effects out; no clock, thread or socket.
 *
 * <p>After A. Das, I. Gupta, A. Motivala, "SWIM: Scalable Weakly-consistent Infection-style Process Group Membership
 * Protocol", DSN 2002, and A. Dadgar, J. Phillips, J. Currey, "Lifeguard: Local Health Awareness for More Accurate
 * Failure Detection", 2018.
 */
@Internal
@NullMarked
package dev.corrosion.membership;

import dev.corrosion.Internal;
import org.jspecify.annotations.NullMarked;
