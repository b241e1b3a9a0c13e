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

    /**
     * The most by which a lease is extended. Spring's client waits 180 s for a server that drops packets, and doubles its pause after
     * each failure. With the usual interval, it tries 30, 120, 270, 540 and 870 s after its last success, each time with the first
     * server of a list that it shuffles every 5 minutes. It keeps a server that answers for 10 to 30 minutes.
     */
    static final Duration MAX_EXTENSION = Duration.ofMinutes(15);

    /** The longest time between two of those attempts. */
    static final Duration MAX_BACKOFF = Duration.ofSeconds(330);

    /** @param confirmedUntil by the clock, which also runs without ticks; in the past if the lease is only assumed */
    private record Lease(long renewed, long timeout, long extension, long confirmedUntil, long size) {}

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

    /** Returns for how long the time of the leases has stood still since the last tick. */
    synchronized Duration tick() {
        long now = clock.millis();
        long lost = Math.max(0, now - lastTick - MAX_STEP.toMillis());
        timeAtLastTick = time();
        lastTick = now;
        return Duration.ofMillis(lost);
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
                time(), timeout.toMillis(), 0, confirmed ? clock.millis() + timeout.toMillis() : 0, size(instance));
        leases.put(instance.name(), lease);
        size += lease.size();
    }

    /** Begins a lease for an instance of an earlier run, unless it has one. Returns whether it had none. */
    synchronized boolean assume(Instance instance, Duration timeout) {
        boolean isNew = !leases.containsKey(instance.name());
        if (isNew) {
            begin(instance, timeout, false);
        }
        return isNew;
    }

    /**
     * Gives more time to a client that may be waiting for an agent right now, until its next heartbeat. If that agent returns, the
     * client pauses for about as long as it has failed.
     *
     * @param absence time for which this node itself has not answered, which the lease has not counted
     */
    synchronized void extend(Name name, Duration absence) {
        leases.computeIfPresent(name, (same, lease) -> {
            long wanted = 2 * (time() - lease.renewed()) + Math.min(2 * absence.toMillis(), MAX_BACKOFF.toMillis());
            long extension = Math.min(Math.max(wanted, lease.extension()), MAX_EXTENSION.toMillis());
            return new Lease(lease.renewed(), lease.timeout(), extension, lease.confirmedUntil(), lease.size());
        });
    }

    /** Returns false if there is no lease, or it has expired. */
    synchronized boolean renew(Name name) {
        Lease lease = leases.get(name);
        if (lease == null || isExpired(lease)) {
            return false;
        }
        leases.put(name, new Lease(time(), lease.timeout(), 0, clock.millis() + lease.timeout(), lease.size()));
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
        return leases.entrySet().stream()
                .filter(lease -> isExpired(lease.getValue()))
                .map(Map.Entry::getKey)
                .toList();
    }

    private boolean isExpired(Lease lease) {
        return time() - lease.renewed() > lease.timeout() + lease.extension();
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
