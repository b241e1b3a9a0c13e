package dev.corrosion.discovery;

import dev.corrosion.Row;
import dev.corrosion.internal.QueuedLog;
import dev.corrosion.internal.Texts;
import java.util.HashSet;
import java.util.Set;

/** Logs invalid rows and conflicting names, each once and at most {@value #MAX_WARNINGS} in total. Thread-safe. */
final class InvalidRowLogger {

    static final int MAX_WARNINGS = 100;

    private static final int MAX_TEXT = 500;

    private static final QueuedLog log = new QueuedLog(InvalidRowLogger.class);

    private final Set<String> loggedProblems = new HashSet<>();

    /** Logs that two service names are equivalent, so callers of either get the instances of both. */
    synchronized void logEquivalentNames(String name, String other) {
        if (loggedProblems.size() < MAX_WARNINGS && loggedProblems.add(name + " " + other)) {
            log.warn(
                    "Services '{}' and '{}' are treated as one, since their names differ only in punctuation. If they are"
                            + " different applications, set another corrosion.discovery.service-name for one of them",
                    name,
                    other);
        }
    }

    synchronized void logInvalidRow(String instanceId, String problem, Row row) {
        if (loggedProblems.size() < MAX_WARNINGS && loggedProblems.add(instanceId)) {
            log.warn(
                    "Ignoring invalid values in the table services: {}. {}{}",
                    problem,
                    Texts.shortened(row.toString(), MAX_TEXT),
                    loggedProblems.size() == MAX_WARNINGS ? " Further invalid rows are not logged" : "");
        }
    }
}
