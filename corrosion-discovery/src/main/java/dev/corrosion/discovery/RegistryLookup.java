package dev.corrosion.discovery;

import dev.corrosion.internal.FailureLog;
import dev.corrosion.internal.Pool;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.Disposable;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/** A repeated lookup in another registry. Its last answer stands in while that registry fails or is slow. Thread-safe. */
final class RegistryLookup<T> {

    private static final Duration PATIENCE = Duration.ofSeconds(1);
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final Scheduler THREADS = Pool.scheduler("corrosion-registries", 32);
    private static final Logger log = LoggerFactory.getLogger(RegistryLookup.class);

    private final String description;
    private final Mono<List<T>> source;
    private final Function<T, String> identity;
    private final Runnable onLateChange;
    private final FailureLog failures = new FailureLog(log);
    private volatile @Nullable List<T> last;
    private volatile boolean failing;

    /** Shared by all callers while a request is open, so that one which hangs takes one thread and delays calls once. */
    private @Nullable CompletableFuture<List<T>> pending;

    /**
     * @param source may block
     * @param onLateChange called if an answer differs from the one that has stood in for it
     */
    RegistryLookup(String description, Mono<List<T>> source, Function<T, String> identity, Runnable onLateChange) {
        this.description = description;
        this.source = source.doOnNext(answer -> {
                    last = answer;
                    failing = false;
                })
                .doOnError(e -> failing = true);
        this.identity = identity;
        this.onLateChange = onLateChange;
    }

    /** @param required whether to wait for the registry and fail with it, if it has never answered */
    Mono<List<T>> answer(boolean required) {
        return required && last == null ? source : Mono.fromFuture(this::request, true);
    }

    /** Returns whether the last request has failed or is late. */
    boolean isFailing() {
        return failing;
    }

    boolean hasListed(Predicate<T> wanted) {
        List<T> answer = last;
        return answer != null && answer.stream().anyMatch(wanted);
    }

    private synchronized CompletableFuture<List<T>> request() {
        if (pending != null) {
            return pending;
        }
        List<T> before = Objects.requireNonNullElse(last, List.of());
        CompletableFuture<List<T>> result = new CompletableFuture<>();
        pending = result;
        Disposable timer = Mono.delay(PATIENCE).subscribe(tick -> {
            failing = true;
            result.complete(before);
        });
        source.subscribeOn(THREADS)
                .timeout(TIMEOUT)
                .doOnNext(answer -> failures.succeeded("The lookup of {} works again", description))
                .doOnError(e -> failures.failed(
                        "Failed to look up {}; using its last answer and the catalogue: {}", description, e.toString()))
                .onErrorReturn(before)
                .subscribe(answer -> {
                    timer.dispose();
                    end();
                    if (!result.complete(answer) && !identities(answer).equals(identities(before))) {
                        Pool.elastic().schedule(onLateChange);
                    }
                });
        return result;
    }

    private synchronized void end() {
        pending = null;
    }

    private Set<String> identities(List<T> answer) {
        return answer.stream().map(identity).collect(Collectors.toSet());
    }
}
