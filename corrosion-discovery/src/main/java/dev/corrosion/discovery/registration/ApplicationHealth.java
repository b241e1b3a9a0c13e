package dev.corrosion.discovery.registration;

/**
 * Determines whether this application can serve requests. Define a bean of this type to replace the default, which uses
 * Spring Boot's health. Called on a dedicated thread, never concurrently.
 */
@FunctionalInterface
public interface ApplicationHealth {

    /** Runs the check. An exception or a timeout counts as DOWN. */
    HealthReport check();

    /** Returns the name of what a running {@link #check} waits for, or an empty string. Called by another thread after a timeout. */
    default String waitingFor() {
        return "";
    }
}
