package dev.corrosion.discovery;

import dev.corrosion.discovery.CorrosionDiscovery.Listening;
import dev.corrosion.internal.Pool;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.cloud.client.ServiceInstance;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;

/** Runs listeners that may block, each on its own thread with the latest list of instances. */
final class InstanceListeners {

    private static final Logger log = LoggerFactory.getLogger(InstanceListeners.class);

    private final int maxListeners;
    private final Set<Worker> workers = new HashSet<>();
    private boolean closed;

    InstanceListeners(int maxListeners) {
        this.maxListeners = maxListeners;
    }

    synchronized Listening add(
            String serviceId, Flux<List<ServiceInstance>> instances, Consumer<List<ServiceInstance>> listener) {
        if (closed) {
            throw new IllegalStateException("The service catalogue is closed");
        }
        if (workers.size() >= maxListeners) {
            throw new IllegalStateException(
                    "There are already " + maxListeners + " listeners, the maximum; close those that are not needed");
        }
        Worker newWorker = new Worker(serviceId, listener);
        workers.add(newWorker);
        newWorker.follow(instances);
        return newWorker;
    }

    synchronized void close() {
        closed = true;
        Set.copyOf(workers).forEach(Worker::close);
    }

    private synchronized void remove(Worker ended) {
        workers.remove(ended);
    }

    private final class Worker implements Listening {

        private final String serviceId;
        private final Consumer<List<ServiceInstance>> listener;
        private final AtomicReference<@Nullable List<ServiceInstance>> latest = new AtomicReference<>();
        private final ExecutorService thread;
        private volatile boolean ended;
        private @Nullable Disposable subscription;

        Worker(String serviceId, Consumer<List<ServiceInstance>> listener) {
            this.serviceId = serviceId;
            this.listener = listener;
            this.thread = new Pool("corrosion-discovery-" + serviceId, 1, 1);
        }

        synchronized void follow(Flux<List<ServiceInstance>> instances) {
            subscription = instances.subscribe(this::changed);
        }

        /**
         * Schedules a call. At most one task is queued: if the previous list has not been taken yet, its task takes
         * this one.
         */
        private synchronized void changed(List<ServiceInstance> instances) {
            if (latest.getAndSet(instances) == null && !ended) {
                thread.execute(this::call);
            }
        }

        private void call() {
            List<ServiceInstance> instances = latest.getAndSet(null);
            if (instances == null || ended) {
                return;
            }
            try {
                listener.accept(instances);
            } catch (RuntimeException e) {
                log.error("Listener for service {} failed", serviceId, e);
            }
        }

        @Override
        public void close() {
            end();
            remove(this);
        }

        private synchronized void end() {
            ended = true;
            if (subscription != null) {
                subscription.dispose();
            }
            // Does not interrupt a running call.
            thread.shutdown();
        }
    }
}
