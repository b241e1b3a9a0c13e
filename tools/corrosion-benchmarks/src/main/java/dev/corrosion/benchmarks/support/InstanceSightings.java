package dev.corrosion.benchmarks.support;

import dev.corrosion.discovery.ServiceChangedEvent;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.springframework.cloud.client.ServiceInstance;

/** Records when instances appear in and disappear from the catalogue, by {@link System#nanoTime}. Thread-safe. */
public final class InstanceSightings {

    private static final Duration PATIENCE = Duration.ofSeconds(60);

    private final Map<String, Long> appeared = new HashMap<>();
    private final Map<String, Long> vanished = new HashMap<>();

    public synchronized void note(ServiceChangedEvent event) {
        long now = System.nanoTime();
        for (ServiceInstance instance : event.added()) {
            appeared.put(String.valueOf(instance.getInstanceId()), now);
        }
        for (ServiceInstance instance : event.removed()) {
            vanished.put(String.valueOf(instance.getInstanceId()), now);
        }
        notifyAll();
    }

    /** Waits until an instance has appeared. Returns and forgets the time when it did. */
    public long appeared(String id) throws InterruptedException {
        return take(appeared, id);
    }

    public long vanished(String id) throws InterruptedException {
        return take(vanished, id);
    }

    private synchronized long take(Map<String, Long> times, String id) throws InterruptedException {
        long deadline = System.nanoTime() + PATIENCE.toNanos();
        while (!times.containsKey(id)) {
            long left = (deadline - System.nanoTime()) / 1_000_000;
            if (left <= 0) {
                throw new BenchmarkException("no change of instance " + id + " within " + PATIENCE.toSeconds() + " s");
            }
            wait(left);
        }
        return times.remove(id);
    }
}
