package dev.corrosion.spring.listener;

import java.lang.reflect.Modifier;
import java.util.Arrays;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.stream.BaseStream;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;
import org.springframework.core.ReactiveAdapter;
import org.springframework.core.ReactiveAdapterRegistry;
import org.springframework.core.ResolvableType;
import org.springframework.util.ClassUtils;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/** Waits for the work that a listener method returns. */
final class ListenerResults {

    private static final boolean HAS_COROUTINES =
            ClassUtils.isPresent("kotlinx.coroutines.Job", ListenerResults.class.getClassLoader());

    /** Methods of types that stand for work which is not done yet. */
    private static final Set<String> SIGNS_OF_WORK =
            Set.of("subscribe", "await", "join", "onComplete", "onCompletion", "call", "run");

    private ListenerResults() {}

    /** Ends as the work does; at once if the result is a plain value. */
    static Mono<Void> await(@Nullable Object result) {
        if (result == null) {
            return Mono.empty();
        } else if (result instanceof Publisher<?> work) {
            return Mono.when(work);
        } else if (result instanceof CompletionStage<?> work) {
            return Mono.fromCompletionStage(work).flatMap(ListenerResults::await);
        } else if (result instanceof Future<?> work) {
            return Mono.fromCallable(work::get)
                    .subscribeOn(Schedulers.boundedElastic())
                    .onErrorMap(ExecutionException.class, e -> Objects.requireNonNullElse(e.getCause(), e))
                    .flatMap(ListenerResults::await);
        } else if (HAS_COROUTINES && Coroutines.isWork(result.getClass())) {
            return Coroutines.await(result);
        }
        ReactiveAdapter adapter = adapter(result.getClass());
        return adapter == null ? Mono.empty() : Mono.when(adapter.toPublisher(result));
    }

    /** Returns whether a result of this type seems to be work that {@link #await} takes for a plain value. */
    static boolean hidesWork(ResolvableType type) {
        Class<?> raw = type.toClass();
        ResolvableType element = type.isArray() ? type.getComponentType() : type.getGeneric();
        return !isAwaited(raw)
                && (isAwaited(element.toClass())
                        || BaseStream.class.isAssignableFrom(raw)
                        || raw.getName().equals("kotlin.sequences.Sequence")
                        || Arrays.stream(raw.getMethods())
                                .anyMatch(method -> !Modifier.isStatic(method.getModifiers())
                                        && SIGNS_OF_WORK.contains(method.getName())));
    }

    static boolean isAwaited(Class<?> type) {
        return Future.class.isAssignableFrom(type)
                || adapter(type) != null
                || (HAS_COROUTINES && Coroutines.isWork(type));
    }

    static @Nullable ReactiveAdapter adapter(Class<?> type) {
        return ReactiveAdapterRegistry.getSharedInstance().getAdapter(type);
    }
}
