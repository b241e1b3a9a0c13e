package dev.corrosion.dns.catalog;

import dev.corrosion.dns.zone.HostLookup;
import dev.corrosion.internal.Pool;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/**
 * Looks up the addresses of host names with the resolver of this machine, in the background. An address that was found is
 * kept until another one is found or the name is not needed any more. Thread-safe.
 */
final class HostNames implements HostLookup, AutoCloseable {

    /** Maximum number of lookups at a time, since those that fail take seconds. */
    private static final int THREADS = 4;

    private final Resolver resolver;
    private final Consumer<String> changed;
    private final Map<String, List<byte[]>> addresses = new ConcurrentHashMap<>();
    private final Set<String> running = ConcurrentHashMap.newKeySet();
    private final Pool threads = new Pool("corrosion-dns-hosts", THREADS, Integer.MAX_VALUE); // one task for each name

    /** Finds the addresses of a host name; may take seconds. */
    @FunctionalInterface
    interface Resolver {

        InetAddress[] resolve(String host) throws UnknownHostException;
    }

    /** @param changed called with a host name whose addresses are others than before, on a thread that may block */
    HostNames(Resolver resolver, Consumer<String> changed) {
        this.resolver = resolver;
        this.changed = changed;
    }

    @Override
    public List<byte[]> addresses(String host) {
        return addresses.getOrDefault(host, List.of());
    }

    @Override
    public void release(String host) {
        addresses.remove(host);
    }

    /** Looks up the needed names again, whose addresses may have changed, and forgets late answers for others. */
    void refresh(Set<String> hosts) {
        addresses.keySet().retainAll(hosts);
        hosts.forEach(this::need);
    }

    @Override
    public synchronized void need(String host) {
        if (!threads.isShutdown() && running.add(host)) {
            threads.execute(() -> {
                try {
                    update(host, resolver.resolve(host));
                } catch (UnknownHostException e) {
                    addresses.putIfAbsent(host, List.of());
                } finally {
                    running.remove(host);
                }
            });
        }
    }

    private void update(String host, InetAddress[] found) {
        List<byte[]> now = Arrays.stream(found).map(InetAddress::getAddress).toList();
        List<byte[]> before = addresses.put(host, now);
        if (before == null || !Arrays.deepEquals(before.toArray(), now.toArray())) {
            changed.accept(host);
        }
    }

    @Override
    public synchronized void close() {
        threads.shutdownNow();
    }
}
