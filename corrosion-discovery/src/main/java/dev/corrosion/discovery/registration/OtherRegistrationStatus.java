package dev.corrosion.discovery.registration;

import dev.corrosion.Internal;
import dev.corrosion.discovery.ServiceStatus;
import dev.corrosion.internal.Pool;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.cloud.client.discovery.event.HeartbeatEvent;
import org.springframework.cloud.client.discovery.event.InstancePreRegisteredEvent;
import org.springframework.cloud.client.serviceregistry.Registration;
import org.springframework.cloud.client.serviceregistry.ServiceRegistry;
import org.springframework.context.event.EventListener;
import org.springframework.util.ObjectUtils;

/**
 * Keeps the status that an operator sets the same in Corrosion and in the application's other registry. Callers with both clients
 * go by the catalogue, so a status in the other registry alone would not stop their calls.
 */
@Internal
public final class OtherRegistrationStatus {

    private static final String UP = ServiceStatus.UP.name();
    private static final String OUT = ServiceStatus.OUT_OF_SERVICE.name();
    private static final Set<String> TAKE_OUT = Set.of(OUT, ServiceStatus.DOWN.name(), ServiceStatus.STARTING.name());
    private static final Logger log = LoggerFactory.getLogger(OtherRegistrationStatus.class);

    /** The longest time for which the other registry may delay the registration. */
    private static final Duration PATIENCE = Duration.ofSeconds(1);

    private record Other(ServiceRegistry<Registration> registry, Registration registration) {

        /** Consul returns a text, and Eureka a map. */
        Map<?, ?> status() {
            Object status = registry.getStatus(registration);
            return status instanceof Map<?, ?> fields ? fields : Map.of("status", String.valueOf(status));
        }
    }

    private final ListableBeanFactory beans;
    private final CorrosionServiceRegistry registry;
    private final CorrosionRegistration registration;
    private final Supplier<List<DiscoveryClient>> otherClients;
    private final Duration interval;
    private final AtomicBoolean checking = new AtomicBoolean();
    private volatile long nextCheckNanos = System.nanoTime();
    private volatile boolean wasListed;

    /** The status with which the other registry was last seen to have the instance out of service. */
    private volatile @Nullable String followed;

    /** The last status given to the endpoint, until the other registry returns the instance to service. */
    private volatile String requested = UP;

    private final AtomicInteger requests = new AtomicInteger();

    /** @param interval the shortest time between two checks of the other registry */
    public OtherRegistrationStatus(
            ListableBeanFactory beans,
            CorrosionServiceRegistry registry,
            CorrosionRegistration registration,
            Supplier<List<DiscoveryClient>> otherClients,
            Duration interval) {
        this.beans = beans;
        this.registry = registry;
        this.registration = registration;
        this.otherClients = otherClients;
        this.interval = interval;
    }

    @SuppressWarnings("unchecked") // Spring Cloud's endpoint pairs the same two beans
    private @Nullable Other other() {
        ServiceRegistry<Registration> primary =
                beans.getBeanProvider(ServiceRegistry.class).getIfUnique();
        Registration registered = beans.getBeanProvider(Registration.class).getIfUnique();
        return primary == null
                        || registered == null
                        || registered instanceof CorrosionRegistration
                        || registry.equals((Object) primary)
                ? null
                : new Other(primary, registered);
    }

    /** Returns the registry for Spring Cloud's endpoint, to be called with Corrosion's registration. */
    public ServiceRegistry<CorrosionRegistration> forEndpoint() {
        Other other = other();
        return other == null ? registry : new Both(other);
    }

    /** The client of the other registry publishes this event after a successful poll, so a registry that is down is not asked. */
    @EventListener
    public void onHeartbeat(HeartbeatEvent event) {
        boolean own = event.getSource().getClass().getPackageName().equals(ServiceStatus.class.getPackageName());
        if (!own && System.nanoTime() - nextCheckNanos >= 0) {
            startCheck(() -> {});
        }
    }

    /** A status at the other registry outlasts a process that is killed, so its successor asks before callers find it. */
    @EventListener
    public void beforeRegistration(InstancePreRegisteredEvent event) {
        if (registration.equals(event.getRegistration()) && other() != null) {
            CompletableFuture<Boolean> done = new CompletableFuture<>();
            startCheck(() -> done.complete(true));
            done.completeOnTimeout(false, PATIENCE.toMillis(), TimeUnit.MILLISECONDS)
                    .join();
        }
    }

    private void startCheck(Runnable whenDone) {
        if (!checking.compareAndSet(false, true)) {
            whenDone.run();
            return;
        }
        nextCheckNanos = System.nanoTime() + interval.toNanos();
        Pool.scheduler("corrosion-registries", 1).schedule(() -> {
            try {
                Optional.ofNullable(other()).ifPresent(this::check);
            } catch (RuntimeException e) {
                log.debug("Failed to follow the status in the other registry; retrying after its next poll", e);
            } finally {
                checking.set(false);
                whenDone.run();
            }
        });
    }

    /**
     * Follows a status that was set at the other registry's server. Eureka's override and Consul's maintenance say that for
     * certain. The list alone may be old or incomplete, and the status alone may be that of the instance's health, of its
     * predecessor, or of another instance with the same ID.
     */
    private void check(Other other) {
        int before = requests.get();
        String process = ProcessMarker.of(other.registration());
        boolean listed = otherClients.get().stream()
                .flatMap(client -> client.getInstances(other.registration().getServiceId()).stream())
                .anyMatch(instance -> ProcessMarker.of(instance).equals(process));
        wasListed |= listed;
        Map<?, ?> status = other.status();
        if (status.get("overriddenStatus") instanceof String override && TAKE_OUT.contains(override)) {
            follow(before, override);
        } else if (listed && (!requested.equals(OUT) || UP.equals(status.get("status")))) {
            follow(before, null);
        } else if (!listed
                && followed == null
                && ((wasListed && OUT.equals(status.get("status")))
                        || ConsulMaintenance.covers(other.registration(), beans))) {
            follow(before, OUT);
        }
    }

    /** @param status null if the instance is in service */
    private synchronized void follow(int requestsBefore, @Nullable String status) {
        if (requests.get() == requestsBefore && !Objects.equals(status, followed)) {
            registry.expect(registration);
            registry.setStatus(registration, status == null ? CorrosionServiceRegistry.CANCEL_OVERRIDE : status);
            log.info("{} is {} service, as in the other registry", registration, status == null ? "back in" : "out of");
            requested = status == null ? UP : requested;
            followed = status;
        }
    }

    private synchronized void request(String status) {
        requests.incrementAndGet();
        requested = status;
        followed = null;
        registry.expect(registration); // the other registry may have registered first
        registry.setStatus(registration, status);
    }

    private final class Both implements ServiceRegistry<CorrosionRegistration> {

        private final Other other;

        Both(Other other) {
            this.other = other;
        }

        @Override
        public void setStatus(CorrosionRegistration own, String status) {
            String name = status.toUpperCase(Locale.ROOT);
            if (name.equals(UP) || name.equals(OUT)) {
                try {
                    request(name);
                } finally {
                    other.registry().setStatus(other.registration(), status);
                }
            } else {
                // Consul refuses any other status. Eureka takes an instance out for one that it does not know.
                other.registry().setStatus(other.registration(), status);
                boolean known = name.equals(CorrosionServiceRegistry.CANCEL_OVERRIDE)
                        || ObjectUtils.containsConstant(ServiceStatus.values(), name);
                request(known ? name : OUT);
            }
        }

        /** Existing scripts expect the format of the other registry. */
        @Override
        @SuppressWarnings("TypeParameterUnusedInFormals")
        public <T> T getStatus(CorrosionRegistration own) {
            return other.registry().getStatus(other.registration());
        }

        @Override
        public void register(@Nullable CorrosionRegistration own) {
            registry.register(own);
        }

        @Override
        public void deregister(@Nullable CorrosionRegistration own) {
            registry.deregister(own);
        }

        @Override
        public void close() {}
    }
}
