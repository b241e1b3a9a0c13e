package dev.corrosion.benchmarks.calls;

import dev.corrosion.benchmarks.calls.Instance.Behaviour;
import java.util.Locale;

/** What the first instances of a service do while the service is called. */
enum Scenario {
    HEALTHY("GET", Behaviour.HEALTHY, 0),
    REFUSED("POST", Behaviour.REFUSING, 1),
    ERRORS("GET", Behaviour.UNAVAILABLE, 1),
    SLOW("GET", Behaviour.SLOW, 1),
    SILENT("POST", Behaviour.SILENT, 1),
    RESET("POST", Behaviour.RESETTING, 1),
    ALL_FAIL("GET", Behaviour.UNAVAILABLE, CallsBenchmark.INSTANCES),
    /** The fault ends after a tenth of the calls. */
    RECOVERS("GET", Behaviour.UNAVAILABLE, 1);

    final String method;
    final Behaviour fault;
    final int faultyInstances;

    Scenario(String method, Behaviour fault, int faultyInstances) {
        this.method = method;
        this.fault = fault;
        this.faultyInstances = faultyInstances;
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
