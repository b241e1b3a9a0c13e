package dev.corrosion.spring;

import dev.corrosion.internal.Caller;
import dev.corrosion.internal.Pool;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Stream;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/**
 * Makes {@code block(timeout)} work for calls in a transaction.
 *
 * <p>Reactor starts that timeout only when the subscription has returned, so the call cannot run on the blocking thread.
 * It runs on another thread instead, to which Spring's transaction is bound meanwhile. Whatever follows from its result
 * is therefore still in the transaction. Each transaction has one instance, which runs the calls in their order.
 *
 * <p>A call within a plain {@code block()} stays on its thread, since the operators behind it may need thread locals. Reactor
 * subscribes to both in the same way, so only the stack tells them apart. It does not decide whether a call joins.
 */
final class TimedBlock implements TransactionSynchronization {

    private static final StackWalker STACK = StackWalker.getInstance(StackWalker.Option.RETAIN_CLASS_REFERENCE);

    private final Pool thread = new Pool("corrosion-calls", 1, Integer.MAX_VALUE);

    /** What the application has registered on the other thread, for the end of the transaction. */
    private final Queue<Registered> registered = new ConcurrentLinkedQueue<>();

    private volatile CompletableFuture<?> last = CompletableFuture.completedFuture(true);

    private record Registered(Map<Object, Object> resources, List<TransactionSynchronization> synchronizations) {}

    private TimedBlock() {}

    /**
     * Moves a call to another thread if the current thread is subscribing to it in a blocking operator with a timeout.
     *
     * @param cancelled completes when the subscriber cancels
     */
    static <T> Mono<T> supported(Mono<T> call, CompletableFuture<?> cancelled) {
        if (!TransactionSynchronizationManager.isSynchronizationActive() || !STACK.walk(TimedBlock::startsTimerLate)) {
            return call;
        }
        TimedBlock block = ofTransaction();
        Thread caller = Caller.current();
        Binding binding = new Binding();
        return call.subscribeOn(Schedulers.fromExecutor(task -> {
            CompletableFuture<?> done = CompletableFuture.runAsync(
                    () -> Caller.represent(caller, () -> block.registered.add(binding.run(task))), block.thread);
            block.last = CompletableFuture.anyOf(done, cancelled);
        }));
    }

    /** Looks at the frames of Reactor up to the blocking operator. */
    private static boolean startsTimerLate(Stream<StackWalker.StackFrame> frames) {
        for (Iterator<StackWalker.StackFrame> callers = frames.iterator(); callers.hasNext(); ) {
            StackWalker.StackFrame frame = callers.next();
            Class<?> type = frame.getDeclaringClass();
            if ((type == Mono.class || type == Flux.class)
                    && frame.getMethodName().startsWith("block")) {
                return frame.getMethodType().parameterList().contains(Duration.class);
            }
            // Behind a synchronous source, the operator timeout() starts its timer late too.
            if (type.getName().startsWith("reactor.core.publisher.FluxTimeout")
                    && frame.getMethodName().equals("onSubscribe")) {
                return true;
            }
        }
        return false;
    }

    private static TimedBlock ofTransaction() {
        for (TransactionSynchronization known : TransactionSynchronizationManager.getSynchronizations()) {
            if (known instanceof TimedBlock block) {
                return block;
            }
        }
        TimedBlock block = new TimedBlock();
        TransactionSynchronizationManager.registerSynchronization(block);
        return block;
    }

    @Override
    public int getOrder() {
        return HIGHEST_PRECEDENCE;
    }

    @Override
    public void beforeCommit(boolean readOnly) {
        takeOver().forEach(late -> late.beforeCommit(readOnly));
    }

    @Override
    public void beforeCompletion() {
        takeOver().forEach(TransactionSynchronization::beforeCompletion);
    }

    /** Returns the synchronizations that have missed the phase that Spring is running. */
    private List<TransactionSynchronization> takeOver() {
        last.join(); // block() returns a moment before the other thread has finished
        List<TransactionSynchronization> late = new ArrayList<>();
        for (Registered next = registered.poll(); next != null; next = registered.poll()) {
            next.resources().forEach((key, resource) -> {
                if (!TransactionSynchronizationManager.hasResource(key)) {
                    TransactionSynchronizationManager.bindResource(key, resource);
                }
            });
            late.addAll(next.synchronizations());
        }
        late.forEach(TransactionSynchronizationManager::registerSynchronization);
        return late;
    }

    /** Spring's transaction as the creating thread has it. */
    private static final class Binding {

        private final Map<Object, Object> resources = Map.copyOf(TransactionSynchronizationManager.getResourceMap());
        private final boolean active = TransactionSynchronizationManager.isActualTransactionActive();
        private final boolean readOnly = TransactionSynchronizationManager.isCurrentTransactionReadOnly();

        Registered run(Runnable task) {
            resources.forEach(TransactionSynchronizationManager::bindResource);
            TransactionSynchronizationManager.setActualTransactionActive(active);
            TransactionSynchronizationManager.setCurrentTransactionReadOnly(readOnly);
            TransactionSynchronizationManager.initSynchronization();
            try {
                task.run();
                Map<Object, Object> added = new HashMap<>(TransactionSynchronizationManager.getResourceMap());
                added.keySet().removeAll(resources.keySet());
                return new Registered(added, TransactionSynchronizationManager.getSynchronizations());
            } finally {
                TransactionSynchronizationManager.clear();
                List.copyOf(TransactionSynchronizationManager.getResourceMap().keySet())
                        .forEach(TransactionSynchronizationManager::unbindResource);
            }
        }
    }
}
