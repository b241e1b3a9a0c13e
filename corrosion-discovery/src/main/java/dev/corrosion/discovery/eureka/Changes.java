package dev.corrosion.discovery.eureka;

import dev.corrosion.WriteResult;
import dev.corrosion.discovery.eureka.Instance.Name;
import dev.corrosion.discovery.eureka.Instance.Status;
import dev.corrosion.discovery.eureka.Registration.Origin;
import dev.corrosion.discovery.eureka.Registration.State;
import dev.corrosion.http.ApiExtension.Call;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Handles the requests that change an instance or renew its lease. Invalid ones cause an {@link IllegalArgumentException}. */
final class Changes {

    /** As for Consul's API. Parsed JSON can take 30 times the memory of its text. */
    private static final int MAX_BODY = 128 << 10;

    private static final String DIRTY = "lastDirtyTimestamp";

    private final Registry registry;
    private final Listing listing;
    private final Leases leases;
    private final InstantSource clock;

    Changes(Registry registry, Listing listing, Leases leases, InstantSource clock) {
        this.registry = registry;
        this.listing = listing;
        this.leases = leases;
        this.clock = clock;
    }

    /** Renews the lease of an instance that this node owns, and returns false if a heartbeat needs more. Does not block. */
    boolean renew(Name name, Call call) {
        Entry entry = listing.find(name);
        return entry != null
                && entry.registration.origin() == Origin.CLIENT
                && entry.registration.state() == State.INTACT
                && registry.owns(entry.registration)
                && entry.registration.instance().acceptsHeartbeat(dirty(call))
                && leases.renew(name);
    }

    /** Returns the transaction, or nothing if the instance is not registered. Waits for the writer. */
    Optional<WriteResult> apply(Route route, Call call, @Nullable String contentType) {
        Name name = route.name();
        return switch (route.kind()) {
            case REGISTER -> Optional.of(register(name.app(), call.body(), Format.ofContent(contentType)));
            case HEARTBEAT -> heartbeat(name, dirty(call));
            case OVERRIDE -> change(name, instance -> instance.overridden(status(call, ""), dirty(call)));
            case REMOVE_OVERRIDE ->
                change(name, instance -> instance.withoutOverride(status(call, "UNKNOWN"), dirty(call)));
            case METADATA ->
                change(
                        name,
                        instance -> InstanceFields.withinLimits(
                                instance.withMetadata(InstanceFields.metadata(call.query()))));
            case DEREGISTER ->
                registry.edit(name, rows -> rows.registered() == null ? unknown(name) : Optional.of(rows.remove()));
            default -> throw new IllegalStateException("not a change: " + route);
        };
    }

    private WriteResult register(String app, byte[] body, Format format) {
        if (body.length > MAX_BODY) {
            throw new IllegalArgumentException("The body has " + body.length + " bytes; the maximum is " + MAX_BODY);
        }
        Instance instance = InstanceFields.withinLimits(
                InstanceFields.read(InstanceFields.object(format.read(body), "instance"), clock.millis()));
        if (!instance.name().app().equals(app)) {
            throw new IllegalArgumentException(
                    "Field app is " + instance.name().app() + ", but the path names " + app + "; they must be equal");
        }
        return registry.edit(
                instance.name(), rows -> rows.put(instance.registeredOver(rows.registered()), Origin.CLIENT));
    }

    private Optional<WriteResult> heartbeat(Name name, long dirty) {
        return registry.edit(name, rows -> Optional.ofNullable(rows.registered())
                .filter(instance -> instance.acceptsHeartbeat(dirty))
                .map(instance -> rows.put(instance, Origin.CLIENT)));
    }

    private Optional<WriteResult> change(Name name, UnaryOperator<Instance> change) {
        return registry.edit(name, rows -> {
            Instance instance = rows.registered();
            return instance == null ? unknown(name) : Optional.of(rows.put(change.apply(instance), Origin.CLIENT));
        });
    }

    /** With "not found", an operator would believe that a listed instance is gone. */
    private Optional<WriteResult> unknown(Name name) {
        Entry entry = listing.find(name);
        if (entry == null || entry.registration.origin() == Origin.CLIENT) {
            return Optional.empty();
        }
        throw new IllegalArgumentException(
                "Instance " + name
                        + (entry.registration.origin() == Origin.COPY
                                ? " is a copy from the Eureka server; send the request there"
                                : " was not registered through Eureka's API; use its /actuator/serviceregistry, or Consul's API"));
    }

    private static long dirty(Call call) {
        return InstanceFields.number(DIRTY, call.query().getOrDefault(DIRTY, ""), 0, Long.MAX_VALUE);
    }

    private static Status status(Call call, String fallback) {
        Status status = Status.find(call.query().getOrDefault("value", fallback));
        if (status == null) {
            throw new IllegalArgumentException("Parameter value must be one of " + Arrays.toString(Status.values()));
        }
        return status;
    }
}
