package dev.corrosion.discovery.registration;

import dev.corrosion.Internal;
import java.time.Duration;
import java.util.function.Consumer;

/**
 * Source of the status of an instance.
 *
 * @param health check to run
 * @param interval time between two checks
 * @param timeout maximum duration of a check, after which the instance counts as DOWN
 */
@Internal
public record HealthSource(ApplicationHealth health, Duration interval, Duration timeout) {

    HealthMonitor monitor(Consumer<HealthReport> listener) {
        return new HealthMonitor(health, interval, timeout, listener);
    }
}
