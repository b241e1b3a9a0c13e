package dev.corrosion.node.members;

import dev.corrosion.internal.Threads;
import dev.corrosion.node.runtime.NameLookup;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Looks up the seed nodes for the choice of this node's address, and waits only for a limited time. A slower lookup goes on, and the next
 * call gets its answer. Thread-safe.
 */
public final class SeedHosts implements Supplier<List<InetAddress>> {

    private final List<Supplier<List<InetSocketAddress>>> lookUps;
    private final Duration patience;

    /** The last answer for each seed node, by its position. */
    private final Map<Integer, List<InetSocketAddress>> answers = new ConcurrentSkipListMap<>();

    private @Nullable Thread running;

    public SeedHosts(List<String> bootstrap, @Nullable String readyNodes, NameLookup names, Duration patience) {
        this.lookUps = SeedResolver.lookUps(bootstrap, readyNodes, names);
        this.patience = patience;
    }

    @Override
    public synchronized List<InetAddress> get() {
        if (lookUps.isEmpty()) {
            return List.of();
        }
        if (running == null || !running.isAlive()) {
            running = Threads.daemon("corrosion-seeds-first", this::lookUp);
            running.start();
        }
        try {
            running.join(patience.toMillis());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return answers.values().stream()
                .flatMap(List::stream)
                .map(InetSocketAddress::getAddress)
                .toList();
    }

    private void lookUp() {
        for (int i = 0; i < lookUps.size(); i++) {
            answers.put(i, lookUps.get(i).get());
        }
    }
}
