package dev.corrosion.spring.listener;

import dev.corrosion.Internal;
import dev.corrosion.delivery.ApplicationDelivery;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/** What happens in the listeners whose changes one instance handles, for those who measure it. Thread-safe. */
@Internal
public final class SharedCalls {

    /** Learns about listeners and their calls. */
    public interface Observer {

        /** Called once for each listener of this instance. */
        void added(String listener);

        /**
         * Called after each call.
         *
         * @param completed whether it counts as handled; otherwise the method failed
         */
        void called(String listener, long nanos, boolean completed);
    }

    private final Map<String, @Nullable ApplicationDelivery> listeners = new LinkedHashMap<>();
    private final List<Observer> observers = new CopyOnWriteArrayList<>();

    SharedCalls() {}

    /** Adds an observer for all listeners, also those that were added before. */
    public synchronized void observe(Observer observer) {
        observers.add(observer);
        listeners.keySet().forEach(observer::added);
    }

    /** Returns the number of changes that wait for a call, on any instance. */
    public synchronized int waiting(String listener) {
        ApplicationDelivery delivery = listeners.get(listener);
        return delivery == null ? 0 : delivery.waiting();
    }

    /** Returns the name of a listener in the tables of the cluster; null until it is known, and while it changes. */
    public synchronized @Nullable String storedName(String listener) {
        ApplicationDelivery delivery = listeners.get(listener);
        return delivery == null ? null : delivery.storedName();
    }

    /** Returns a sentence for each listener that does not run because its query has old rows. */
    public synchronized List<String> refusals() {
        List<String> refusals = new ArrayList<>();
        listeners.forEach((listener, delivery) -> {
            if (delivery != null) {
                delivery.refusal()
                        .ifPresent(cause ->
                                refusals.add("Listener " + listener + " does not run, since " + cause.getMessage()));
            }
        });
        return refusals;
    }

    /** Completes when the first deployment of a listener's query lies in the past; see {@link ApplicationDelivery#begun}. */
    synchronized Mono<Void> begun(String listener) {
        ApplicationDelivery delivery = listeners.get(listener);
        return delivery == null
                ? Mono.empty()
                : Mono.fromFuture(delivery.begun().toCompletableFuture(), true);
    }

    /** Completes when a listener sees the rows that enter and leave its result. */
    synchronized Mono<Void> watching(String listener) {
        ApplicationDelivery delivery = listeners.get(listener);
        return delivery == null
                ? Mono.empty()
                : Mono.fromFuture(delivery.watching().toCompletableFuture(), true);
    }

    /** Adds a listener, or replaces its earlier run. */
    synchronized void started(String listener, ApplicationDelivery delivery) {
        declared(listener);
        listeners.put(listener, delivery);
    }

    /** Adds a listener that may never run on this instance. */
    synchronized void declared(String listener) {
        if (!listeners.containsKey(listener)) {
            listeners.put(listener, null);
            observers.forEach(observer -> observer.added(listener));
        }
    }

    void called(String listener, long nanos, boolean completed) {
        observers.forEach(observer -> observer.called(listener, nanos, completed));
    }
}
