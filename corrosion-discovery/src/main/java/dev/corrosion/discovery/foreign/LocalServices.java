package dev.corrosion.discovery.foreign;

import dev.corrosion.CorrosionException;
import dev.corrosion.NodeStatus;
import dev.corrosion.discovery.foreign.ForeignRegistry.CheckState;
import dev.corrosion.discovery.foreign.RegistrationFiles.Owner;
import dev.corrosion.internal.FailureLog;
import dev.corrosion.internal.NodeInternals;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The instances that are registered with this node: the source of truth for their rows. A change is on disk when its method
 * returns, and reaches the catalogue in the background; no method waits for the writer of the database. Where an ID is
 * expected, the one in the catalogue is accepted too.
 *
 * <p>Thread-safe. The lock orders changes of the files; reads and heartbeats do not take it.
 */
public final class LocalServices {

    /** Maximum of the sum of {@link ServiceColumns#size}. Every node reads these rows into its memory. */
    private static final long MAX_SIZE = 4 << 20;

    private static final Logger log = LoggerFactory.getLogger(LocalServices.class);

    private final ForeignServiceTable table;
    private final RunningChecks checks;
    private final Consumer<String> changed;
    private final CheckListener listener = new CheckListener();

    /** Instances as on disk. */
    private final Map<String, LocalService> services = new ConcurrentSkipListMap<>();

    private final Map<String, Long> sizes = new HashMap<>();

    /** Sum of the sizes. */
    private volatile long size;

    private volatile RegistrationFiles files = new RegistrationFiles(null, List.of());
    private final FailureLog failures = new FailureLog(log);
    private volatile Owner owner = new Owner("", 0, null);
    private volatile String host = "";

    /** @param changed is called with the ID of an instance whose rows may have to change; must not block */
    LocalServices(ForeignServiceTable table, RunningChecks checks, Consumer<String> changed) {
        this.table = table;
        this.checks = checks;
        this.changed = changed;
    }

    /**
     * Registers an instance or replaces it. Its checks keep their status. Registering an unchanged instance again has no effect
     * except that it restarts its TTLs, since clients may do so every few seconds.
     *
     * @param replaceChecks whether to remove the checks that this definition lacks; as in Consul, its maintenance is one of them
     * @throws IllegalStateException if a limit is reached, or the ID of a check is used by another instance
     */
    public synchronized void register(LocalService service, boolean replaceChecks) {
        LocalService before = services.get(service.id());
        List<ServiceCheck> defined = service.service().checks();
        LocalService now = service;
        if (before != null && !replaceChecks) {
            now = now.withChecks(merge(before, defined));
        }
        if (before != null && !replaceChecks && before.service().maintenance()) {
            now = now.inMaintenance(true, before.reason());
        }
        requireRoom(now);
        if (put(now, defined)) {
            log.info(
                    "Registered instance {} of service {} through the API",
                    table.instanceId(now.id()),
                    now.service().name());
        }
    }

    /** Adds a check to an instance, or replaces it. Returns false if there is no such instance. */
    public synchronized boolean addCheck(String serviceId, ServiceCheck check) {
        return change(serviceId, service -> {
            LocalService now = service.withChecks(merge(service, List.of(check)));
            requireRoom(now);
            put(now, List.of(check));
        });
    }

    /** Removes a check. Returns false if there is no such check. */
    public synchronized boolean removeCheck(String checkId) {
        Optional<CheckState> state = checks.state(checkId);
        return state.isPresent()
                && change(state.get().serviceId(), service -> {
                    List<ServiceCheck> others =
                            new ArrayList<>(service.service().checks());
                    others.removeIf(check -> check.id().equals(checkId));
                    put(service.withChecks(others), List.of());
                });
    }

    /** Removes an instance. Returns false if there is no such instance. */
    public synchronized boolean deregister(String id) {
        return change(id, service -> {
            files.delete(service.id());
            services.remove(service.id());
            resize(service.id(), 0);
            service.service().checks().forEach(check -> checks.remove(check.id()));
            changed.accept(service.id());
            log.info("Deregistered instance {}", table.instanceId(service.id()));
        });
    }

    /** Begins or ends the maintenance of an instance; the first reason stays. Returns false if there is no such instance. */
    public synchronized boolean maintenance(String id, boolean wanted, String reason) {
        return change(id, service -> {
            if (service.service().maintenance() != wanted) {
                put(service.inMaintenance(wanted, reason), List.of());
            }
        });
    }

    /** Begins or ends the maintenance of the node, which also covers later registrations; the first reason stays. */
    public synchronized void nodeMaintenance(boolean wanted, String reason) {
        if (wanted != (owner.maintenance() != null)) {
            Owner now = new Owner(owner.nodeId(), owner.started(), wanted ? reason : null);
            files.save(now);
            owner = now;
            services.keySet().forEach(changed);
        }
    }

    /** Returns the reason of the maintenance of the node, or null if there is none. */
    public @Nullable String nodeMaintenance() {
        return owner.maintenance();
    }

    /**
     * Reports the status of a TTL check. Returns false if there is no such check.
     *
     * @throws IllegalStateException if the check is not a TTL check
     */
    public boolean report(String checkId, CheckStatus status, String output) {
        return checks.report(checkId, status, output);
    }

    public Optional<CheckState> check(String checkId) {
        return checks.state(checkId);
    }

    /** Returns the ID under which an instance is registered, given that or its ID in the catalogue; else the argument. */
    public String registeredId(String id) {
        return services.containsKey(id)
                ? id
                : table.id(id).filter(services::containsKey).orElse(id);
    }

    public Optional<LocalService> find(String id) {
        return Optional.ofNullable(services.get(registeredId(id))).map(this::current);
    }

    /** Returns all instances, sorted by ID. */
    public List<LocalService> all() {
        return services.values().stream().map(this::current).toList();
    }

    /** Returns the IDs of the instances with a check that does not pass. */
    List<String> failing() {
        return services.values().stream()
                .filter(service -> service.service().checks().stream()
                        .anyMatch(check -> current(check).initial() != CheckStatus.PASSING))
                .map(LocalService::id)
                .toList();
    }

    /** Returns about how many characters all instances and checks take in an answer. */
    public long size() {
        return size;
    }

    /** Returns the address of the node. */
    public String host() {
        return host;
    }

    void follow(NodeStatus node) {
        host = node.address().getHostString();
    }

    /** Returns the columns that an instance should have now, and stores a new status of its checks for the next run. */
    synchronized Optional<ServiceColumns> checkpoint(String id) {
        LocalService stored = services.get(id);
        if (stored == null) {
            return Optional.empty();
        }
        LocalService now = current(stored);
        if (!now.equals(stored)) {
            tryOnDisk(() -> {
                files.save(now);
                services.put(id, now);
            });
        }
        return Optional.of(ServiceColumns.of(now, owner.maintenance()));
    }

    /** Continues with the registrations of the last run, and returns the ID that the node had in it. */
    synchronized String start(NodeStatus node, NodeInternals incidents) {
        follow(node);
        files = new RegistrationFiles(node.database(), services.values());
        RegistrationFiles.Stored stored = files.read();
        Optional<Owner> last = Optional.ofNullable(stored.owner);
        // The first versions keep registrations in the tables only. If one has run meanwhile, the files are out of
        // date.
        boolean outdated = last.isPresent() && table.writtenAfter(last.get().started());
        services.clear();
        List.copyOf(sizes.keySet()).forEach(id -> resize(id, 0));
        if (stored.damaged) {
            incidents.reportIncident(
                    "registrations",
                    "the node found that a file of its registrations in " + node.database()
                            + "-registrations is damaged or missing, and took the instances from the catalogue: check that /v1/agent/services and the maintenance of the node are as you want them");
        }
        services.putAll(outdated ? Map.of() : stored.services);
        if (outdated || last.isEmpty() || stored.damaged) {
            for (LocalService row : table.load()) {
                LocalService file = stored.services.get(row.id());
                boolean follows = file != null
                        && file.followsNode()
                        && file.service().address().equals(row.service().address());
                services.put(row.id(), new LocalService(row.service(), follows, row.fields(), row.reason()));
            }
        }
        if (!outdated && stored.modified != null) {
            Duration silence = Duration.between(stored.modified, table.now()).minus(RunningChecks.RENEWAL_PRECISION);
            services.replaceAll((id, service) -> service.afterSilence(silence));
        }
        Optional<String> maintenance =
                last.map(Owner::maintenance).or(() -> stored.damaged ? table.nodeMaintenance() : Optional.empty());
        owner = new Owner(
                node.actorId().toString(), node.startedAt().toEpochMilli(), outdated ? null : maintenance.orElse(null));
        tryOnDisk(() -> files.begin(owner));
        services.forEach((id, service) -> {
            resize(id, ServiceColumns.of(service, null).size());
            service.service().checks().forEach(check -> checks.start(id, check, listener));
        });
        return last.orElse(owner).nodeId();
    }

    /** Stops the checks. The instances stay, or a write that is under way would take them for deregistered. */
    synchronized void stop() {
        services.keySet().forEach(this::checkpoint);
        checks.stop();
        tryOnDisk(files::close);
    }

    /** @param characters 0 if the instance is gone */
    private synchronized void resize(String id, long characters) {
        Long before = characters == 0 ? sizes.remove(id) : sizes.put(id, characters);
        size = size + characters - (before == null ? 0 : before);
    }

    private boolean change(String id, Consumer<LocalService> change) {
        Optional<LocalService> service = find(id);
        service.ifPresent(change);
        return service.isPresent();
    }

    private static List<ServiceCheck> merge(LocalService service, List<ServiceCheck> defined) {
        Map<String, ServiceCheck> all = new LinkedHashMap<>();
        service.service().checks().forEach(check -> all.put(check.id(), check));
        defined.forEach(check -> all.put(check.id(), check));
        return List.copyOf(all.values());
    }

    private void requireRoom(LocalService service) {
        if (!services.containsKey(service.id()) && sizes.size() >= ForeignRegistry.MAX_SERVICES) {
            throw new IllegalStateException(
                    "Too many services registered with this node; the maximum is " + ForeignRegistry.MAX_SERVICES);
        }
        long growth = ServiceColumns.of(current(service), null).size() - sizes.getOrDefault(service.id(), 0L);
        if (growth > 0 && size() + growth > MAX_SIZE) {
            throw new IllegalStateException("The registrations of this node would exceed " + (MAX_SIZE >> 20)
                    + " MiB; deregister instances, or shorten their tags and metadata");
        }
        for (ServiceCheck check : service.service().checks()) {
            String user = checks.state(check.id()).map(CheckState::serviceId).orElse(service.id());
            if (!user.equals(service.id())) {
                throw new IllegalStateException(
                        "Check ID '" + check.id() + "' is already in use by service '" + user + "'");
            }
        }
    }

    /** Stores an instance and starts some of its checks. Returns whether it differs from what was stored. */
    private boolean put(LocalService service, List<ServiceCheck> started) {
        LocalService now = current(service);
        LocalService before = services.get(now.id());
        boolean differs = !now.equals(before);
        if (differs) {
            files.save(now);
        }
        started.forEach(check -> checks.start(now.id(), check, listener));
        services.put(now.id(), now);
        resize(now.id(), ServiceColumns.of(now, null).size());
        if (before != null) {
            List<String> kept =
                    now.service().checks().stream().map(ServiceCheck::id).toList();
            before.service().checks().stream()
                    .map(ServiceCheck::id)
                    .filter(id -> !kept.contains(id))
                    .forEach(checks::remove);
        }
        changed.accept(now.id());
        return differs;
    }

    private LocalService current(LocalService service) {
        return service.onNode(host)
                .withChecks(
                        service.service().checks().stream().map(this::current).toList());
    }

    private ServiceCheck current(ServiceCheck check) {
        return checks.state(check.id())
                .map(state -> check.withInitialStatus(state.status()))
                .orElse(check);
    }

    /** For changes that have no caller to tell. Warns about the first of several failures in a row. */
    private void tryOnDisk(Runnable change) {
        try {
            change.run();
            failures.succeeded();
        } catch (CorrosionException e) {
            failures.failed("{}", e.getMessage());
        }
    }

    private final class CheckListener implements RunningChecks.Listener {

        @Override
        public void statusChanged(String serviceId) {
            changed.accept(serviceId);
        }

        @Override
        public void ttlRenewed() {
            files.touch(table.now());
        }

        @Override
        public void overdue(String serviceId, String checkId) {
            synchronized (LocalServices.this) {
                if (checks.isOverdue(checkId)) {
                    tryOnDisk(() -> {
                        deregister(serviceId);
                        log.info("Service {} was deregistered because check {} stayed critical", serviceId, checkId);
                    });
                }
            }
        }
    }
}
