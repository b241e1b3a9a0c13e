package dev.corrosion.discovery.autoconfigure;

import dev.corrosion.discovery.autoconfigure.WebServerDetails.Server;
import dev.corrosion.discovery.catalog.ManagementMetadata;
import dev.corrosion.discovery.catalog.ServiceName;
import dev.corrosion.discovery.registration.CorrosionManagementRegistrationCustomizer;
import dev.corrosion.discovery.registration.CorrosionRegistration;
import dev.corrosion.discovery.registration.CorrosionRegistrationCustomizer;
import dev.corrosion.discovery.registration.CorrosionServiceRegistry;
import dev.corrosion.discovery.registration.RegistrationBuilder;
import dev.corrosion.internal.AddressText;
import java.net.InetAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.util.StringUtils;

/** Creates the registrations of an application from its properties, web servers and customizers. */
final class RegistrationFactory {

    private static final String CONTEXT_PATH = "contextPath";

    private static final Logger log = LoggerFactory.getLogger(RegistrationFactory.class);

    private final CorrosionRegistrationProperties properties;
    private final CorrosionServiceRegistry registry;
    private final @Nullable WebServerDetails web;

    /** The web server or gRPC server that callers use. */
    private final @Nullable Server server;

    private final String defaultName;
    private final String defaultZone;
    private final String defaultVersion;

    /** The registrations that this factory has created, by role, and how to create them from other properties. */
    private final Map<String, Created> created = new ConcurrentHashMap<>();

    private record Created(
            CorrosionRegistration registration, Function<RegistrationFactory, CorrosionRegistration> again) {}

    /** A factory with the properties of the last refresh, for registrations that are created after it. */
    private volatile @Nullable RegistrationFactory refreshed;

    RegistrationFactory(
            CorrosionRegistrationProperties properties,
            CorrosionServiceRegistry registry,
            @Nullable WebServerDetails web,
            @Nullable Server server,
            String defaultName,
            String defaultZone,
            String defaultVersion) {
        this.properties = properties;
        this.registry = registry;
        this.web = web;
        this.server = server;
        this.defaultName = defaultName;
        this.defaultZone = defaultZone;
        this.defaultVersion = defaultVersion;
    }

    CorrosionRegistration service(List<CorrosionRegistrationCustomizer> customizers) {
        return remember("service", buildService(customizers), factory -> factory.buildService(customizers));
    }

    /** Returns the registration of the management server, if it is listening on its own port. */
    Optional<CorrosionRegistration> management(List<CorrosionManagementRegistrationCustomizer> customizers) {
        return buildManagement(customizers)
                .map(built -> remember("management", built, factory -> factory.buildManagement(customizers)
                        .orElse(built)));
    }

    private CorrosionRegistration remember(
            String role, CorrosionRegistration built, Function<RegistrationFactory, CorrosionRegistration> again) {
        created.put(role, new Created(built, again));
        RegistrationFactory latest = refreshed;
        if (latest != null) {
            registry.describe(built, again.apply(latest));
        }
        return built;
    }

    /** Throws what a start with these properties would throw. */
    void check(CorrosionRegistrationProperties candidate) {
        RegistrationPropertyValidator.validate(candidate);
        buildAgain(with(candidate));
    }

    /** Gives the registrations the tags, weight, group, version and metadata of new properties. Customizers run again. */
    void refresh(CorrosionRegistrationProperties changed) {
        RegistrationFactory factory = with(changed);
        Map<CorrosionRegistration, CorrosionRegistration> all = buildAgain(factory);
        refreshed = factory;
        all.forEach(registry::describe);
    }

    private Map<CorrosionRegistration, CorrosionRegistration> buildAgain(RegistrationFactory factory) {
        Map<CorrosionRegistration, CorrosionRegistration> all = new HashMap<>();
        created.values().forEach(one -> all.put(one.registration(), one.again().apply(factory)));
        return all;
    }

    private RegistrationFactory with(CorrosionRegistrationProperties other) {
        return new RegistrationFactory(other, registry, web, server, defaultName, defaultZone, defaultVersion);
    }

    private CorrosionRegistration buildService(List<CorrosionRegistrationCustomizer> customizers) {
        RegistrationBuilder builder = registration();
        applyProperty("instance-id", properties.instanceId(), builder::instanceId);
        applyCommonProperties(builder);
        applyProperty("tags", properties.tags(), builder::tags);
        applyProperty("metadata", properties.metadata(), builder::metadata);
        Integer port = properties.port();
        applyProperty("port", port, given -> builder.port(given.intValue()));
        if (server != null) {
            applyServer(builder, server, port == null);
            builder.host(this::serviceHost);
        }
        if (web != null) {
            builder.defaultMetadata(() -> actuatorMetadata(web));
        }
        applyProperty("scheme", properties.scheme(), builder::scheme);
        customizers.forEach(customizer -> customizer.customize(builder));
        return RegistrationPropertyValidator.convert("metadata", properties.metadata(), builder::build);
    }

    private Optional<CorrosionRegistration> buildManagement(
            List<CorrosionManagementRegistrationCustomizer> customizers) {
        CorrosionRegistrationProperties.Management management = properties.management();
        if (web == null || web.management().port().getAsInt() == 0) {
            return Optional.empty();
        }
        RegistrationBuilder builder = registry.registration(name() + "-" + management.suffix());
        String id = properties.instanceId();
        if (id != null) {
            builder.instanceId(id + "-" + management.suffix());
        }
        applyCommonProperties(builder);
        applyProperty("management.tags", management.tags(), builder::tags);
        Map<String, String> metadata = management.metadata();
        applyProperty("management.metadata", metadata == null ? properties.metadata() : metadata, builder::metadata);
        Integer port = management.port();
        applyProperty("management.port", port, given -> builder.port(given.intValue()));
        applyServer(builder, web.management(), port == null);
        builder.host(() -> managementHost(web));
        ActuatorPaths actuator = web.actuator();
        if (actuator != null) {
            builder.defaultMetadata(() -> actuator.metadata(web.management().contextPath()));
        }
        customizers.forEach(customizer -> customizer.customize(builder));
        // Last, since a customizer may replace all metadata, and gateways would then publish the server.
        return Optional.of(builder.metadata(ManagementMetadata.SERVER, "true").build());
    }

    /** The certificate does not matter if the server is not ours, or if callers are told to use plain HTTP. */
    private String serviceHost() {
        return server == null || server.port().getAsInt() == 0 || "http".equals(properties.scheme())
                ? registry.host()
                : certifiedHost(server, registry.host());
    }

    private String managementHost(WebServerDetails web) {
        return certifiedHost(web.management(), managementAddress(web).orElseGet(registry::host));
    }

    private String certifiedHost(Server server, String host) {
        boolean configured = properties.preferIpAddress()
                || StringUtils.hasText(properties.ipAddress())
                || host.equals(properties.hostname());
        return server.certified().choose(host, configured);
    }

    /** Returns the address of the management server, if it has one of its own. */
    private static Optional<String> managementAddress(WebServerDetails web) {
        return Optional.ofNullable(web.management().address())
                .filter(address -> !address.isAnyLocalAddress()
                        && !address.equals(web.service().address()))
                .map(InetAddress::getHostAddress);
    }

    private Map<String, String> actuatorMetadata(WebServerDetails web) {
        ActuatorPaths actuator = web.actuator();
        if (actuator == null) {
            return Map.of();
        }
        Server management = web.management();
        int port = management.port().getAsInt();
        if (port == 0) {
            return actuator.metadata(ActuatorPaths.join(web.service().contextPath(), actuator.servlet()));
        }
        Map<String, String> metadata = actuator.metadata(management.contextPath());
        metadata.put(
                ManagementMetadata.PORT,
                String.valueOf(
                        Objects.requireNonNullElse(properties.management().port(), port)));
        metadata.put(ManagementMetadata.SCHEME, management.secure() ? "https" : "http");
        String host = managementHost(web);
        if (managementAddress(web).isPresent() || !host.equals(serviceHost())) {
            metadata.put(ManagementMetadata.ADDRESS, AddressText.bracketed(host));
        }
        return metadata;
    }

    private RegistrationBuilder registration() {
        String name = name();
        if (name.isBlank()) {
            throw new MissingServiceNameException();
        }
        String property =
                properties.serviceName() == null ? "spring.application.name" : "corrosion.discovery.service-name";
        RegistrationBuilder builder =
                RegistrationPropertyValidator.convertProperty(property, name, () -> registry.registration(name));
        String registered = ServiceName.host(name);
        if (!registered.equals(name)) {
            log.info(
                    "Registering this application as '{}', since '{}' ({}) is not a valid host name",
                    registered,
                    name,
                    property);
        }
        return builder;
    }

    private String name() {
        String name = properties.serviceName();
        return name == null ? defaultName : name;
    }

    private void applyCommonProperties(RegistrationBuilder builder) {
        applyProperty("namespace", properties.namespace(), builder::namespace);
        builder.zone(Objects.requireNonNullElse(properties.zone(), defaultZone));
        builder.group(Objects.requireNonNullElse(properties.group(), ""));
        builder.version(Objects.requireNonNullElse(properties.version(), defaultVersion));
        applyProperty("weight", properties.weight(), builder::weight);
        builder.initialStatus(properties.initialStatus());
    }

    private static void applyServer(RegistrationBuilder builder, Server server, boolean withPort) {
        if (withPort) {
            builder.port(server.port());
        }
        builder.scheme(server.secure() ? "https" : "http");
        if (!server.contextPath().isEmpty() && !server.contextPath().equals("/")) {
            builder.metadata(CONTEXT_PATH, server.contextPath());
        }
    }

    private static <T> void applyProperty(String name, @Nullable T value, Consumer<T> setter) {
        if (value != null) {
            RegistrationPropertyValidator.convert(name, value, () -> {
                setter.accept(value);
                return value;
            });
        }
    }
}
