package dev.corrosion.discovery.registration;

import dev.corrosion.Internal;
import dev.corrosion.discovery.registration.ApplicationRows.DeregistrationResult;
import java.time.Duration;

/**
 * Options for the registration of an application.
 *
 * @param automatic whether to follow the lifecycle and readiness of the application; if not, the application calls
 *     {@code start} and {@code stop} itself
 * @param deregister whether to delete the row at shutdown; if not, it is kept with status DOWN
 * @param failFast whether a failed registration fails the start of the application; if not, it is retried
 * @param deregisterDelay maximum time for which the application keeps serving after its deregistration
 */
@Internal
public record RegistrationRules(boolean automatic, boolean deregister, boolean failFast, Duration deregisterDelay) {

    /**
     * Delay after all members have acknowledged a deregistration, in which they update their load balancers and
     * requests already sent arrive.
     */
    static final Duration ACKNOWLEDGED_DELAY = Duration.ofMillis(100);

    /** Delay before a failed registration is retried. */
    static final Duration RETRY_DELAY = Duration.ofSeconds(1);

    /**
     * Returns how long the application has to keep serving after a deregistration.
     *
     * @param elapsed duration of the deregistration
     */
    Duration remainingDelay(DeregistrationResult result, Duration elapsed) {
        Duration remaining = result == DeregistrationResult.LEFT ? deregisterDelay : deregisterDelay.minus(elapsed);
        if (result == DeregistrationResult.NO_MEMBERS || remaining.isNegative()) {
            return Duration.ZERO;
        }
        return result == DeregistrationResult.ACKNOWLEDGED && ACKNOWLEDGED_DELAY.compareTo(remaining) < 0
                ? ACKNOWLEDGED_DELAY
                : remaining;
    }
}
