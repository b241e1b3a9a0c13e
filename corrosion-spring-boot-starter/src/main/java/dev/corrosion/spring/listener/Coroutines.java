package dev.corrosion.spring.listener;

import kotlin.Unit;
import kotlin.coroutines.Continuation;
import kotlin.coroutines.CoroutineContext;
import kotlinx.coroutines.BuildersKt;
import kotlinx.coroutines.CoroutineStart;
import kotlinx.coroutines.Dispatchers;
import kotlinx.coroutines.GlobalScope;
import kotlinx.coroutines.Job;
import kotlinx.coroutines.flow.Flow;
import kotlinx.coroutines.flow.FlowKt;
import reactor.core.publisher.Mono;

/** Work of Kotlin's coroutines. Loaded only if the application has them; needs no bridge to Reactor. */
final class Coroutines {

    private Coroutines() {}

    static boolean isWork(Class<?> type) {
        return Job.class.isAssignableFrom(type) || Flow.class.isAssignableFrom(type);
    }

    /** Collects a flow, or waits for a job such as a {@code Deferred}. */
    static Mono<Void> await(Object work) {
        return Mono.create(sink -> {
            Job job = work instanceof Flow<?> flow ? collecting(flow) : (Job) work;
            sink.onCancel(() -> job.cancel(null));
            job.invokeOnCompletion(failure -> {
                if (failure == null) {
                    sink.success();
                } else {
                    sink.error(failure);
                }
                return Unit.INSTANCE;
            });
            job.start();
        });
    }

    private static Job collecting(Flow<?> flow) {
        return BuildersKt.<Unit>async(
                GlobalScope.INSTANCE,
                Dispatchers.getUnconfined(),
                CoroutineStart.LAZY,
                (scope, next) -> FlowKt.collect(flow, next));
    }

    /** Returns the last argument of a suspending function for advice, which reads its context and returns a publisher. */
    static Object continuationForAdvice() {
        return new Continuation<Object>() {
            @Override
            public CoroutineContext getContext() {
                return Dispatchers.getUnconfined();
            }

            @Override
            public void resumeWith(Object result) {
                throw new IllegalStateException("Advice has suspended a listener with @Async: remove @Async");
            }
        };
    }
}
