package dev.corrosion.discovery.eureka;

import dev.corrosion.OverloadedException;
import dev.corrosion.Row;
import dev.corrosion.discovery.Standing;
import dev.corrosion.discovery.catalog.Catalog;
import dev.corrosion.discovery.catalog.CatalogRow;
import dev.corrosion.discovery.catalog.ManagementServers;
import dev.corrosion.discovery.catalog.Shares;
import dev.corrosion.discovery.eureka.Entry.Action;
import dev.corrosion.discovery.eureka.Instance.Name;
import dev.corrosion.discovery.eureka.Instance.Status;
import dev.corrosion.discovery.eureka.Registration.Origin;
import dev.corrosion.discovery.eureka.Registration.State;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * One namespace of the catalogue as Eureka's registry, with its recent changes. An update costs in proportion to the services that
 * have changed. Thread-safe; does no I/O.
 *
 * <p>The first update counts as the addition of all instances. So a client that comes from another server with a removed instance
 * has too many after the delta, and fetches the whole list.
 */
final class Listing {

    /** Time for which a change is in the delta, as in Eureka. */
    static final Duration RETENTION = Duration.ofMinutes(3);

    /** Changes beyond the number of instances. Clients that miss removals notice it by the hash code. */
    private static final int MAX_REMOVALS = 10_000;

    /** Heap for each instance: twice what it takes, since the catalogue is read again beside the old one after a failure. */
    private static final long HEAP_PER_INSTANCE = 16 << 10;

    /** The two answers that all clients ask for, which are kept. */
    record Kept(boolean delta, Format format) {}

    /**
     * The rows of each instance that has a lease, listed or not; the row that counts is the first.
     *
     * @param fromPeer whether they are those of another member. Leases expire nevertheless, since the timer of this node decides that
     */
    record Leased(List<List<Registration>> rows, boolean fromPeer) {

        static final Leased NONE = new Leased(List.of(), false);
    }

    /** @param status null if it is not listed */
    private record Candidate(
            Row row, Registration registration, @Nullable Status status, Map<String, String> added) {}

    private final String namespace;
    private final InstantSource clock;
    private final long heap;
    private final NavigableMap<Name, Entry> entries = new ConcurrentSkipListMap<>();
    private final Map<Kept, Document> documents = new ConcurrentHashMap<>();
    private volatile Catalog catalog = Catalog.EMPTY;

    /** By normalized name of the service, and by key. Guarded by this, like the fields below. */
    private final Map<String, Map<String, Candidate>> byService = new HashMap<>();

    private final Map<Name, List<Candidate>> byName = new HashMap<>();

    /** The last change of each instance, oldest first. */
    private final Map<Name, Entry> changes = new LinkedHashMap<>();

    /** Python's client ignores a delta with the version of the last one, which may be from another server. */
    private long version;

    /** @param heap maximum size of the heap, in bytes */
    Listing(String namespace, InstantSource clock, long heap) {
        this.heap = heap;
        this.namespace = namespace;
        this.clock = clock;
    }

    /** Returns whether this has been updated to a snapshot, or to a later one. Does not block. */
    boolean isAt(Catalog snapshot) {
        return catalog.revision() >= snapshot.revision();
    }

    /** @throws OverloadedException if a further instance could exhaust the heap, of this node and of others like it */
    void requireRoom() {
        if (entries.size() >= heap / HEAP_PER_INSTANCE) {
            throw new OverloadedException("The registry has reached the " + heap / HEAP_PER_INSTANCE
                    + " instances that fit into the heap of this node; give all agents more memory with -Xmx");
        }
    }

    /** Frees the memory, so that a catalogue that has failed for lack of it can be read again. */
    synchronized void clear() {
        catalog = Catalog.EMPTY;
        List.of(entries, documents, byService, byName, changes).forEach(Map::clear);
    }

    synchronized void update(Catalog snapshot) {
        boolean changed = false;
        if (!isAt(snapshot)) {
            Catalog.Namespace now = snapshot.namespace(namespace);
            Set<Name> touched = new HashSet<>();
            for (String service :
                    ManagementServers.changedKeys(catalog.namespace(namespace).services(), now.services())) {
                replace(service, ManagementServers.without(now.service(service).instances(), now), touched);
            }
            for (Name name : touched) {
                changed |= choose(name);
            }
        }
        if (changed) {
            documents.clear();
        }
        if (forgetChanges() || changed) {
            documents.keySet().removeIf(Kept::delta);
            version = Math.max(version + 1, clock.millis());
        }
        if (!isAt(snapshot)) {
            catalog = snapshot;
        }
    }

    private void replace(String service, List<CatalogRow> rows, Set<Name> touched) {
        Map<String, Candidate> before = Objects.requireNonNullElseGet(byService.remove(service), HashMap::new);
        Map<String, Candidate> now = new HashMap<>();
        Standing best = rows.stream()
                .filter(CatalogRow::callable)
                .map(CatalogRow::standing)
                .min(Comparator.naturalOrder())
                .orElse(Standing.OUT);
        List<Registration> registrations = new ArrayList<>(rows.size());
        for (CatalogRow row : rows) {
            Candidate known = before.get(row.id());
            registrations.add(
                    known != null && known.row().equals(row.row())
                            ? known.registration()
                            : InstanceRows.read(row.row()));
        }
        boolean weighted = needWeights(registrations);
        Map<String, Shares.Weight> weights = Shares.byKey(rows.stream()
                .filter(row -> row.callable() && row.standing() == best && best != Standing.OUT)
                .map(CatalogRow::row));
        for (int i = 0; i < rows.size(); i++) {
            CatalogRow row = rows.get(i);
            Registration registration = registrations.get(i);
            Candidate known = before.get(row.id());
            Status status = status(row, registration, best);
            Shares.Share share = Shares.Share.of(row.row());
            Shares.Weight weight = share != null && share.points() == 0
                    ? new Shares.Weight(0, share.sentence())
                    : weights.get(row.id());
            Map<String, String> added =
                    weighted && !registration.instance().metadata().containsKey(Instance.WEIGHT)
                            ? Map.of(Instance.WEIGHT, "1")
                            : Map.of();
            if (weight != null && status != null) {
                added = weight.metadata();
                status = weight.value() == 0 ? Status.OUT_OF_SERVICE : status;
            }
            if (known != null
                    && known.row().equals(row.row())
                    && known.status() == status
                    && known.added().equals(added)) {
                now.put(row.id(), known);
                before.remove(row.id());
            } else {
                Candidate candidate = new Candidate(row.row(), registration, status, added);
                now.put(row.id(), candidate);
                byName.computeIfAbsent(registration.name(), name -> new ArrayList<>(1))
                        .add(candidate);
                touched.add(registration.name());
            }
        }
        for (Candidate gone : before.values()) {
            Name name = gone.registration().name();
            byName.computeIfPresent(name, (same, all) -> all.remove(gone) && all.isEmpty() ? null : all);
            touched.add(name);
        }
        if (!now.isEmpty()) {
            byService.put(service, now);
        }
    }

    /**
     * A missing weight is 1 in the catalogue, but 100 for APISIX. So the instances of a service all have one, or none. A service that
     * uses only Eureka's API is listed as it was registered, as by Eureka.
     */
    private static boolean needWeights(List<Registration> service) {
        return service.stream().anyMatch(row -> row.origin() == Origin.OTHER)
                && service.stream().anyMatch(row -> row.instance().metadata().containsKey(Instance.WEIGHT));
    }

    /** Eureka's clients call what is UP, so that is the status of exactly those instances that other callers get. */
    private static @Nullable Status status(CatalogRow row, Registration registration, Standing best) {
        boolean isOther = registration.origin() == Origin.OTHER;
        if (isOther && (!row.callable() || row.service().isBlank())) {
            return null;
        }
        if (row.standing() != Standing.OUT && row.standing().compareTo(best) <= 0) {
            return Status.UP;
        }
        Status reported = registration.instance().status();
        return registration.state() == State.EXPIRED ? null : reported == Status.UP ? Status.DOWN : reported;
    }

    /** Lists the row of an instance that counts. Returns whether that is a change. */
    private boolean choose(Name name) {
        Candidate chosen = byName.getOrDefault(name, List.of()).stream()
                .max(Comparator.comparing(Candidate::registration, Registration.PRECEDENCE))
                .orElse(null);
        Status status = chosen == null ? null : chosen.status();
        Entry before = entries.get(name);
        Entry now;
        if (chosen != null && status != null) {
            if (before != null
                    && before.status == status
                    && before.added.equals(chosen.added())
                    && before.registration.equals(chosen.registration())) {
                return false;
            }
            // JavaScript's client ignores the addition of an instance that it knows.
            Action action = before == null && !changes.containsKey(name) ? Action.ADDED : Action.MODIFIED;
            now = new Entry(chosen.registration(), status, chosen.added(), action, clock.millis());
            entries.put(name, now);
        } else if (before != null) {
            now = new Entry(before.registration, before.status, before.added, Action.DELETED, clock.millis());
            entries.remove(name);
        } else {
            return false;
        }
        changes.remove(name);
        changes.put(name, now);
        return true;
    }

    private boolean forgetChanges() {
        int before = changes.size();
        long oldest = clock.millis() - RETENTION.toMillis();
        Iterator<Entry> all = changes.values().iterator();
        while (all.hasNext() && (all.next().changed < oldest || changes.size() > byName.size() + MAX_REMOVALS)) {
            all.remove();
        }
        return changes.size() < before;
    }

    /** Does not block. */
    @Nullable Entry find(Name name) {
        return entries.get(name);
    }

    /** Returns a document if it has been asked for since the last change. Does not block. */
    @Nullable Document kept(Kept kind) {
        return documents.get(kind);
    }

    synchronized Document document(Kept kind) {
        requireUpdated();
        return documents.computeIfAbsent(kind, same -> {
            List<Entry> all = List.copyOf(entries.values());
            if (!kind.delta()) {
                return Document.ofList(kind.format(), 1, hash(all), all);
            }
            // Removals come first, since JavaScript's client identifies instances by host and port.
            List<Entry> recent = changes.values().stream()
                    .sorted(Comparator.<Entry, String>comparing(
                                    entry -> entry.name().app())
                            .thenComparing(entry -> entry.action != Action.DELETED))
                    .toList();
            return Document.ofList(kind.format(), version, hash(all), recent);
        });
    }

    /** Returns the instances that meet a condition, sorted by name. */
    synchronized List<Entry> select(Predicate<Entry> condition) {
        requireUpdated();
        return entries.values().stream().filter(condition).toList();
    }

    synchronized List<Entry> application(String app) {
        requireUpdated();
        Name first = new Name(app, "");
        return entries.tailMap(first).values().stream()
                .takeWhile(entry -> entry.name().app().equals(first.app()))
                .toList();
    }

    /** The listing may have been cleared since a request has updated it. */
    private void requireUpdated() {
        if (catalog.revision() == 0) {
            throw new OverloadedException("The service catalogue is being read again");
        }
    }

    synchronized Leased leased() {
        List<List<Registration>> all = new ArrayList<>();
        for (List<Candidate> candidates : byName.values()) {
            List<Registration> rows = new ArrayList<>(1);
            candidates.forEach(candidate -> rows.add(candidate.registration()));
            rows.removeIf(row -> row.origin() == Origin.OTHER);
            rows.sort(Registration.PRECEDENCE.reversed());
            if (!rows.isEmpty()) {
                all.add(rows);
            }
        }
        return new Leased(all, catalog.fromPeer());
    }

    /** Returns Eureka's hash code: the number of instances with each status, as in {@code DOWN_1_UP_5_}. */
    static String hash(Collection<Entry> all) {
        Map<Status, Integer> counts = new EnumMap<>(Status.class);
        all.forEach(entry -> counts.merge(entry.status, 1, Integer::sum));
        StringBuilder hash = new StringBuilder();
        counts.forEach(
                (status, count) -> hash.append(status).append('_').append(count).append('_'));
        return hash.toString();
    }
}
