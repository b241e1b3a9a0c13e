package dev.corrosion.discovery.registration;

import dev.corrosion.internal.Pool;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.Disposable;
import reactor.core.publisher.Mono;
import reactor.util.retry.Retry;

/** Watches the rows of this node, and lets the registry restore them after others deleted or changed them. */
final class RegistrationRestorer {

    private static final Duration MIN_RETRY_DELAY = Duration.ofMillis(100);
    private static final Duration MAX_RETRY_DELAY = Duration.ofSeconds(2);

    /**
     * Pause between passes, for each registered instance. Every registration triggers a pass, and a pass blocks
     * registrations while it reads all rows. Without the pause, many registrations would take quadratic time.
     */
    private static final Duration PAUSE_FOR_INSTANCE = Duration.ofMillis(4);

    private static final Logger log = LoggerFactory.getLogger(RegistrationRestorer.class);

    private RegistrationRestorer() {}

    /** Starts watching; dispose of the result to stop. */
    static Disposable start(CorrosionServiceRegistry registry) {
        return registry.rowChanges()
                .onBackpressureLatest()
                .publishOn(Pool.elastic(), 1)
                .doOnNext(rows -> registry.restoreRows())
                .concatMap(rows -> pause(registry.size()), 0)
                .retryWhen(Retry.backoff(Long.MAX_VALUE, MIN_RETRY_DELAY)
                        .maxBackoff(MAX_RETRY_DELAY)
                        .transientErrors(true)
                        .scheduler(Pool.elastic()) // a retry reads the database
                        .doBeforeRetry(RegistrationRestorer::logFailure))
                .subscribe();
    }

    private static Mono<?> pause(int instances) {
        return instances <= 1 ? Mono.empty() : Mono.delay(PAUSE_FOR_INSTANCE.multipliedBy(instances));
    }

    /** Warns about the first of several failures in a row only. */
    private static void logFailure(Retry.RetrySignal retry) {
        if (retry.totalRetriesInARow() == 0) {
            log.warn("Failed to check the registrations of this node; retrying in the background", retry.failure());
        } else {
            log.debug("Failed to check the registrations of this node again", retry.failure());
        }
    }
}
