package dev.corrosion.discovery.catalog;

import java.time.Clock;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;

/** Source of clocks that measure how long something has lasted. */
public final class SteadyClock {

    private SteadyClock() {}

    /** Returns a clock that starts at the present time and does not jump when the clock of the machine is set. */
    public static Clock start() {
        Instant origin = Instant.now();
        long originNanos = System.nanoTime();
        InstantSource steady = () -> origin.plusNanos(System.nanoTime() - originNanos);
        return steady.withZone(ZoneOffset.UTC);
    }
}
