package dev.corrosion.spring.observation;

import dev.corrosion.Internal;
import dev.corrosion.Statement;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationRegistry;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import reactor.util.context.ContextView;

/**
 * Creates the observations of statements. Thread-safe, and without noticeable cost if there is no observation handler.
 */
@Internal
public final class StatementObservations {

    /** Instance without observations. */
    public static final StatementObservations NONE = new StatementObservations(ObservationRegistry.NOOP);

    /** Key of the current observation in the subscriber context, defined by Micrometer. */
    private static final String OBSERVATION_OF_SUBSCRIBER = "micrometer.observation";

    private static final DefaultCorrosionObservationConvention WRITE =
            new DefaultCorrosionObservationConvention(CorrosionObservation.WRITE);

    private static final DefaultCorrosionObservationConvention QUERY =
            new DefaultCorrosionObservationConvention(CorrosionObservation.QUERY);

    private final ObservationRegistry registry;

    public StatementObservations(ObservationRegistry registry) {
        this.registry = registry;
    }

    /**
     * Wraps a call in an observation, as a child of the subscriber's observation. Must be called on the thread of the
     * subscriber; the result may run on another thread.
     */
    public <T> Callable<T> observed(
            CorrosionObservation kind, List<Statement> statements, ContextView subscriber, Callable<T> call) {
        if (registry.isNoop()) {
            return call;
        }
        Observation parent = parent(subscriber);
        return () -> Observation.createNotStarted(
                        null,
                        kind == CorrosionObservation.WRITE ? WRITE : QUERY,
                        () -> new CorrosionObservationContext(kind, statements),
                        registry)
                .parentObservation(parent)
                .observeChecked(call::call);
    }

    private @Nullable Observation parent(ContextView subscriber) {
        return subscriber
                .getOrEmpty(OBSERVATION_OF_SUBSCRIBER)
                .map(Observation.class::cast)
                .orElseGet(registry::getCurrentObservation);
    }
}
