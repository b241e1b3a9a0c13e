package dev.corrosion.discovery;

import static dev.corrosion.discovery.CorrosionDiscovery.MAX_LISTENERS;

import dev.corrosion.discovery.CorrosionDiscovery.Listening;
import dev.corrosion.internal.Pool;
import java.util.List;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.cloud.client.ServiceInstance;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Flux;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;

/** Runs listeners that may block, each on a borrowed thread with the latest list of instances. */
final class InstanceListeners {

    private static final Logger log = LoggerFactory.getLogger(InstanceListeners.class);

    private final Disposable.Composite subscriptions = Disposables.composite();

    synchronized Listening add(
            String serviceId, Flux<List<ServiceInstance>> instances, Consumer<List<ServiceInstance>> listener) {
        if (subscriptions.isDisposed()) {
            throw new IllegalStateException("The service catalogue is closed");
        }
        if (subscriptions.size() >= MAX_LISTENERS) {
            throw new IllegalStateException(
                    "There are already " + MAX_LISTENERS + " listeners, the maximum; close those that are not needed");
        }
        // Unlike Pool.scheduler, this one does not interrupt a running call when the subscription ends.
        Scheduler thread = Schedulers.fromExecutor(new Pool("corrosion-discovery-" + serviceId, 1, Integer.MAX_VALUE));
        Disposable subscription = instances
                .onBackpressureLatest()
                .publishOn(thread, 1)
                .subscribe(latest -> {
                    try {
                        listener.accept(latest);
                    } catch (RuntimeException | Error e) {
                        log.error("Listener for service {} failed", serviceId, e);
                    }
                });
        subscriptions.add(subscription);
        return () -> {
            subscription.dispose();
            subscriptions.remove(subscription);
        };
    }

    synchronized void close() {
        subscriptions.dispose();
    }
}
