package dev.corrosion.discovery.eureka;

import dev.corrosion.OverloadedException;
import dev.corrosion.discovery.eureka.Instance.Name;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The timers of the instances that this node owns. Their time passes only while {@link #tick} is called, so that a node that was
 * suspended, or had to refuse heartbeats, does not remove instances for that. Thread-safe; does no I/O.
 */
final class Leases {

    static final int MAX_INSTANCES = 10_000;

    /** Characters in the texts and the metadata of all instances. */
    static final long MAX_SIZE = 8 << 20;

    /** The most time that passes between two ticks. */
    static final Duration MAX_STEP = Duration.ofSeconds(2);

    /** @param confirmedUntil by the clock, which also runs without ticks; in the past if the lease is only assumed */
    private record Lease(long renewed, long timeout, long confirmedUntil, long size) {}

    private final InstantSource clock;
    private final Map<Name, Lease> leases = new HashMap<>();
    private long size;
    private long lastTick;
    private long timeAtLastTick;

    Leases(InstantSource clock) {
        this.clock = clock;
        this.lastTick = clock.millis();
    }

    /** Returns the time of the leases, in milliseconds. */
    synchronized long time() {
        return timeAtLastTick + Math.min(clock.millis() - lastTick, MAX_STEP.toMillis());
    }

    synchronized void tick() {
        timeAtLastTick = time();
        lastTick = clock.millis();
    }

    /** @throws OverloadedException if there is no room for an instance; its client then tries another server */
    synchronized void requireRoom(Instance instance) {
        Lease known = leases.get(instance.name());
        long growth = size(instance) - (known == null ? 0 : known.size());
        if ((known == null && leases.size() >= MAX_INSTANCES) || (growth > 0 && size + growth > MAX_SIZE)) {
            throw new OverloadedException("This node has reached its limit of " + MAX_INSTANCES + " instances or "
                    + (MAX_SIZE >> 20) + " MiB of registrations by Eureka's API; spread the clients over more agents");
        }
    }

    synchronized void begin(Instance instance, Duration timeout, boolean confirmed) {
        end(instance.name());
        Lease lease = new Lease(
                time(), timeout.toMillis(), confirmed ? clock.millis() + timeout.toMillis() : 0, size(instance));
        leases.put(instance.name(), lease);
        size += lease.size();
    }

    /** Begins a lease for an instance of an earlier run, unless it has one. */
    synchronized void assume(Instance instance, Duration timeout) {
        if (!leases.containsKey(instance.name())) {
            begin(instance, timeout, false);
        }
    }

    /** Returns false if there is no lease, or it has expired. */
    synchronized boolean renew(Name name) {
        Lease lease = leases.get(name);
        if (lease == null || isExpired(lease)) {
            return false;
        }
        leases.put(name, new Lease(time(), lease.timeout(), clock.millis() + lease.timeout(), lease.size()));
        return true;
    }

    synchronized void end(Name name) {
        Lease lease = leases.remove(name);
        size -= lease == null ? 0 : lease.size();
    }

    /** Returns whether the instance has shown within its timeout that it is running. */
    synchronized boolean isConfirmed(Name name) {
        Lease lease = leases.get(name);
        return lease != null && clock.millis() <= lease.confirmedUntil();
    }

    synchronized boolean isExpired(Name name) {
        Lease lease = leases.get(name);
        return lease != null && isExpired(lease);
    }

    synchronized List<Name> expired() {
        long now = time();
        return leases.entrySet().stream()
                .filter(lease ->
                        now - lease.getValue().renewed() > lease.getValue().timeout())
                .map(Map.Entry::getKey)
                .toList();
    }

    private boolean isExpired(Lease lease) {
        return time() - lease.renewed() > lease.timeout();
    }

    private static long size(Instance instance) {
        return Stream.of(
                        instance.texts(),
                        instance.metadata(),
                        instance.dataCenter().metadata())
                .flatMap(map -> map.entrySet().stream())
                .mapToLong(entry -> entry.getKey().length() + entry.getValue().length())
                .sum();
    }
}
