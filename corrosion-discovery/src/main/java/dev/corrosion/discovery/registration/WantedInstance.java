package dev.corrosion.discovery.registration;

import dev.corrosion.discovery.ServiceStatus;
import org.jspecify.annotations.Nullable;

/**
 * What the application wants for one of its instances.
 *
 * @param health health reported by the application
 * @param override status that an operator has set
 */
record WantedInstance(
        CorrosionRegistration registration,
        Phase phase,
        HealthReport health,
        @Nullable ServiceStatus override) {

    static final HealthReport REFUSES_TRAFFIC =
            new HealthReport(ServiceStatus.OUT_OF_SERVICE, "the application refuses traffic");

    enum Phase {
        REGISTERED,
        /** Deregistered, or not registered yet. The status that was set is kept. */
        WITHDRAWN,
        /** Withdrawn when the application stopped, and registered again if it is restarted. */
        SUSPENDED
    }

    boolean isRegistered() {
        return phase == Phase.REGISTERED;
    }

    WantedInstance withPhase(Phase now) {
        return new WantedInstance(registration, now, health, override);
    }

    WantedInstance withHealth(HealthReport now) {
        return new WantedInstance(registration, phase, now, override);
    }

    WantedInstance withOverride(@Nullable ServiceStatus now) {
        return new WantedInstance(registration, phase, health, now);
    }

    /** Returns the status that callers should see. */
    HealthReport report() {
        if (health.equals(REFUSES_TRAFFIC)) {
            return health;
        }
        if (override == null && registration.getInitialStatus() != ServiceStatus.UP) {
            return new HealthReport(registration.getInitialStatus(), "initial status");
        }
        if (override == null || (override == ServiceStatus.UP && health.status() == ServiceStatus.DOWN)) {
            return health;
        }
        return new HealthReport(override, override == ServiceStatus.UP ? "" : "set by an operator");
    }
}
