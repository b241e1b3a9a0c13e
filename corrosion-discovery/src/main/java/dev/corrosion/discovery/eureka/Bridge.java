package dev.corrosion.discovery.eureka;

import dev.corrosion.OverloadedException;
import dev.corrosion.discovery.catalog.Catalog;
import dev.corrosion.discovery.eureka.Instance.Name;
import dev.corrosion.discovery.eureka.Instance.Status;
import dev.corrosion.discovery.eureka.Registration.Origin;
import dev.corrosion.discovery.eureka.Registration.State;
import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Copies instances between a Eureka server and the catalogue, in both directions, so that services can move one at a time. Copies
 * are marked on both sides, and are never copied back. Several nodes may run a bridge. Not thread-safe.
 */
final class Bridge {

    static final Duration INTERVAL = Duration.ofSeconds(2);

    /** Key of the metadata that marks a copy in Eureka. */
    static final String COPY = "corrosion.copy";

    private static final int MAX_WARNINGS = 100;

    private static final Logger log = LoggerFactory.getLogger(Bridge.class);

    /** A copy in Eureka, and the time of its last heartbeat. */
    private record Sent(Instance instance, long time) {}

    private final EurekaServers eureka;
    private final Registry registry;
    private final Listing listing;
    private final InstantSource clock;
    private final Map<Name, Sent> sent = new HashMap<>();
    private final Set<String> warnings = new HashSet<>();

    /** The last list of Eureka, and its instances that are no copies. */
    private byte[] list = new byte[0];

    private Map<Name, Instance> originals = Map.of();

    /** Copies in a new list of Eureka. An earlier run, or another bridge, may have left them behind or with another status. */
    private final Map<Name, Instance> listedCopies = new HashMap<>();

    Bridge(EurekaServers eureka, Registry registry, Listing listing, InstantSource clock) {
        this.eureka = eureka;
        this.registry = registry;
        this.listing = listing;
        this.clock = clock;
    }

    /**
     * While Eureka does not answer, the copies of its instances stay. The listing may have the rows of another member, since {@link
     * Registry#edit} decides each write by the rows of the database.
     */
    void exchange(Catalog catalog, boolean writable) throws IOException {
        fetch();
        if (writable) {
            originals.values().forEach(instance -> copyIn(instance, catalog));
            listing.select(entry -> entry.registration.origin() == Origin.COPY
                            && registry.owns(entry.registration)
                            && !originals.containsKey(entry.name()))
                    .forEach(entry -> removeCopy(entry.name()));
        }
        copyOut(writable);
    }

    private void fetch() throws IOException {
        byte[] now = eureka.list();
        if (Arrays.equals(now, list) && now.length > 0) {
            return;
        }
        Map<?, ?> applications = InstanceFields.object(Format.JSON.read(now), "applications");
        if (applications.isEmpty()) {
            throw new IOException("The answer is no list of Eureka; check corrosion.discovery.eureka.bridge-urls");
        }
        Map<Name, Instance> found = new HashMap<>();
        for (Map<?, ?> application : objects(applications.get("application"))) {
            for (Map<?, ?> fields : objects(application.get("instance"))) {
                try {
                    Instance instance = InstanceFields.read(fields, 0);
                    if (instance.metadata().containsKey(COPY)) {
                        listedCopies.put(instance.name(), instance);
                    } else {
                        found.put(instance.name(), InstanceFields.withinLimits(instance));
                    }
                } catch (IllegalArgumentException e) {
                    warn(fields.get("app") + "/" + fields.get("instanceId") + " from Eureka: " + e.getMessage());
                }
            }
        }
        list = now;
        originals = found;
    }

    /** Old servers write an array with one element as that element. */
    private static List<Map<?, ?>> objects(@Nullable Object value) {
        List<Map<?, ?>> objects = new ArrayList<>();
        for (Object element : value instanceof List<?> all ? all : Arrays.asList(value)) {
            if (element instanceof Map<?, ?> object) {
                objects.add(object);
            }
        }
        return objects;
    }

    private void copyIn(Instance original, Catalog catalog) {
        Entry listed = listing.find(original.name());
        if (!isOutdated(listed == null ? null : listed.registration, original, catalog)) {
            return;
        }
        try {
            registry.edit(
                    original.name(),
                    rows -> isOutdated(rows.current(), original, catalog)
                            ? rows.put(original, Origin.COPY)
                            : registry.nothing());
        } catch (OverloadedException e) {
            warn("an instance from Eureka: " + e.getMessage());
        }
    }

    /** Eureka's list is up to 30 s old, so it may still have an instance that has restarted with the URL of an agent. */
    private boolean isOutdated(@Nullable Registration row, Instance original, Catalog catalog) {
        if (row == null || row.state() == State.EXPIRED) {
            return true;
        }
        if (row.origin() != Origin.COPY) {
            return original.dirty() > row.instance().dirty();
        }
        return registry.owns(row) ? !row.instance().equals(original) : !LeaseMonitor.isPresent(catalog, row.node());
    }

    private void removeCopy(Name name) {
        registry.edit(name, rows -> rows.registered() == null ? rows.removeOwn() : registry.nothing());
    }

    /** A node that cannot write may have lost its source too, so it leaves the copies that it has not made itself. */
    private void copyOut(boolean writable) throws IOException {
        List<Entry> entries = listing.select(entry -> entry.registration.origin() != Origin.COPY);
        Set<Name> gone = new HashSet<>(sent.keySet());
        gone.addAll(writable ? listedCopies.keySet() : Set.of());
        for (Entry entry : entries) {
            gone.remove(entry.name());
            keepRegistered(entry);
        }
        for (Name name : gone) {
            try {
                // It may have restarted with the URL of Eureka, and replaced its copy.
                if (InstanceFields.object(eureka.find(name), InstanceFields.METADATA)
                        .containsKey(COPY)) {
                    eureka.deregister(name);
                }
                sent.remove(name);
            } catch (IllegalArgumentException e) {
                warn("the removal of " + name + " to Eureka: " + e.getMessage());
            }
        }
        listedCopies.clear();
    }

    /** Eureka would not let a registration change UP to OUT_OF_SERVICE or back, so a copy is UP or DOWN. */
    private void keepRegistered(Entry entry) throws IOException {
        Instance original = entry.instance();
        Instance copy = new Instance(
                        original.name(),
                        entry.status == Status.UP ? Status.UP : Status.DOWN,
                        null,
                        original.dirty(),
                        original.endpoint(),
                        Instance.Lease.DEFAULT,
                        original.texts(),
                        original.dataCenter(),
                        original.metadata())
                .withMetadata(Map.of(COPY, "true"));
        Instance listed = listedCopies.getOrDefault(copy.name(), copy);
        Sent last = sent.get(copy.name());
        boolean same = last != null && last.instance().equals(copy) && listed.status() == copy.status();
        if (last != null && same && clock.millis() - last.time() < Instance.Lease.DEFAULT.renewal() * 1000L) {
            return;
        }
        try {
            if (copy.name().id().contains("/")) {
                throw new IllegalArgumentException("Eureka could not remove an instance whose ID has a slash");
            }
            if (listed.override() != null) {
                eureka.removeOverride(copy); // it outlasts the process for which it was set, if that was killed
            }
            if (!same || !eureka.renew(copy.name())) {
                eureka.register(copy);
            }
            sent.put(copy.name(), new Sent(copy, clock.millis()));
        } catch (IllegalArgumentException e) {
            warn(copy.name() + " to Eureka: " + e.getMessage());
        }
    }

    private void warn(String problem) {
        String text = EurekaApi.printable(problem);
        if (warnings.size() < MAX_WARNINGS && warnings.add(text)) {
            log.warn("Cannot copy {}", text);
        }
    }
}
