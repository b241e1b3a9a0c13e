package dev.corrosion.node.runtime;

import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;

/** Past failures of which nothing can tell whether they still matter. The last one of each subject is shown for a day. Thread-safe. */
public final class Incidents {

    private static final Duration SHOWN = Duration.ofDays(1);

    private record Incident(Instant time, String text) {}

    private final Clock clock;
    private final Map<String, Incident> bySubject = new ConcurrentSkipListMap<>();

    public Incidents(Clock clock) {
        this.clock = clock;
    }

    /** See {@link dev.corrosion.internal.NodeInternals#reportIncident}. */
    public void report(String subject, String text) {
        bySubject.put(subject, new Incident(clock.instant().truncatedTo(ChronoUnit.SECONDS), text));
    }

    public List<String> warnings() {
        return bySubject.values().stream()
                .filter(incident -> incident.time().plus(SHOWN).isAfter(clock.instant()))
                .map(incident -> "at " + incident.time() + ", " + incident.text())
                .toList();
    }
}
