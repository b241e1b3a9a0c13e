package dev.corrosion.spring.listener;

import dev.corrosion.Row;
import dev.corrosion.SubscriptionEvent;
import dev.corrosion.delivery.ApplicationDelivery;
import dev.corrosion.delivery.DeliveryNode;
import dev.corrosion.delivery.DeliveryOptions;
import dev.corrosion.delivery.DeliveryTables;
import dev.corrosion.delivery.RowDelivery;
import dev.corrosion.spring.Change;
import dev.corrosion.spring.CorrosionTemplate;
import dev.corrosion.spring.RowMapper;
import java.util.List;
import java.util.concurrent.CompletionStage;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/** Listener method whose changes are shared among the instances of the application. */
final class SharedListener<T> implements Running {

    private final ListenerMethod method;
    private final RowMapper<T> mapper;
    private final RowMapper<T> keyMapper;
    private final Scheduler workers;
    private final SharedCalls calls;
    private final DeliveryNode node;
    private final String name;
    private final ApplicationDelivery delivery;
    private final Mono<Void> abandon;

    /** @param abandon completes at a stop if the running call is only waiting, and leaves its work to another instance */
    SharedListener(
            ListenerMethod method,
            DeliveryOptions options,
            List<String> columns,
            DeliveryNode node,
            CorrosionTemplate template,
            Class<T> rowType,
            Scheduler workers,
            SharedCalls calls,
            Mono<Void> abandon) {
        this.abandon = abandon;
        this.method = method;
        this.mapper = template.mapper(rowType);
        this.keyMapper = template.keyMapper(rowType);
        this.workers = workers;
        this.calls = calls;
        this.node = node;
        this.name = options.name();
        this.delivery = ApplicationDelivery.start(node, options, columns, this::handle);
        calls.started(name, delivery);
    }

    private CompletionStage<?> handle(RowDelivery row) {
        Mono<Void> call = Mono.defer(() -> call(row));
        return Mono.defer(() -> measured(call)).subscribeOn(workers).toFuture();
    }

    /** Forgets that earlier runs of a scheduled method failed, since a later one makes up for them. */
    private Mono<Void> forgetFailures(String stored) {
        return Mono.fromCompletionStage(node.write(List.of(DeliveryTables.forgetFailures(stored))))
                .onErrorComplete() // the next run does it
                .then();
    }

    private Mono<Void> measured(Mono<Void> call) {
        long start = System.nanoTime();
        return call.doOnSuccess(done -> calls.called(name, System.nanoTime() - start, true))
                .doOnError(failure -> calls.called(name, System.nanoTime() - start, false));
    }

    private Mono<Void> call(RowDelivery delivered) {
        if (method.isScheduled()) {
            return delivered.type() == SubscriptionEvent.Type.DELETE
                    ? Mono.empty()
                    : method.call()
                            .then(Mono.defer(() -> forgetFailures(
                                    String.valueOf(delivered.row().get("task")))));
        }
        Row old = delivered.old();
        T value = (delivered.complete() ? mapper : keyMapper).map(delivered.row());
        Change<T> change = new Change<>(delivered.type(), value, old == null ? null : mapper.map(old));
        return method.takesContext()
                ? method.call(
                        change,
                        new DeliveryContext(
                                delivered.id(), delivered.attempt(), delivered.author(), delivered.version()))
                : method.call(change);
    }

    @Override
    public Mono<Void> stop() {
        return Mono.defer(() -> Mono.fromCompletionStage(delivery.stop())).or(abandon);
    }

    @Override
    public void dispose() {
        delivery.close();
    }
}
