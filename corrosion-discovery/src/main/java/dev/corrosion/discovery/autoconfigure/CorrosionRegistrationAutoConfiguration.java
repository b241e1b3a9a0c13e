package dev.corrosion.discovery.autoconfigure;

import dev.corrosion.Corrosion;
import dev.corrosion.CorrosionException;
import dev.corrosion.IpNetwork;
import dev.corrosion.discovery.OtherDiscoveryClients;
import dev.corrosion.discovery.autoconfigure.WebServerDetails.Server;
import dev.corrosion.discovery.catalog.LiveCatalog;
import dev.corrosion.discovery.registration.AdvertisedHost;
import dev.corrosion.discovery.registration.ApplicationHealth;
import dev.corrosion.discovery.registration.CorrosionAutoServiceRegistration;
import dev.corrosion.discovery.registration.CorrosionManagementRegistrationCustomizer;
import dev.corrosion.discovery.registration.CorrosionRegistration;
import dev.corrosion.discovery.registration.CorrosionRegistrationCustomizer;
import dev.corrosion.discovery.registration.CorrosionServiceRegistry;
import dev.corrosion.discovery.registration.HandMadeRegistrations;
import dev.corrosion.discovery.registration.HealthSource;
import dev.corrosion.discovery.registration.Machine;
import dev.corrosion.discovery.registration.OtherRegistrationStatus;
import dev.corrosion.discovery.registration.ProcessMarker;
import dev.corrosion.discovery.registration.RegistrationCallbacks;
import dev.corrosion.discovery.registration.RegistrationRules;
import dev.corrosion.internal.AgentSession;
import dev.corrosion.internal.NodeInternals;
import dev.corrosion.spring.CorrosionDatabases;
import dev.corrosion.spring.internal.Databases;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBooleanProperty;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.SearchStrategy;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.info.BuildProperties;
import org.springframework.cloud.client.serviceregistry.RegistrationLifecycle;
import org.springframework.cloud.client.serviceregistry.ServiceRegistryAutoConfiguration;
import org.springframework.cloud.commons.util.InetUtils;
import org.springframework.cloud.commons.util.UtilAutoConfiguration;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Fallback;
import org.springframework.core.env.Environment;

/**
 * Auto-configuration of the service registry and, unless disabled, of the registration of this application.
 *
 * <p>The beans of which Spring Cloud injects only one are fallback beans: if the application also has another registry,
 * that one is injected by Spring Cloud's types, and the application is registered with both.
 */
@AutoConfiguration(
        after = {
            CorrosionDiscoveryAutoConfiguration.class,
            WebServerDetailsAutoConfiguration.class,
            GrpcServerAutoConfiguration.class,
            UtilAutoConfiguration.class
        },
        before = ServiceRegistryAutoConfiguration.class,
        afterName = "org.springframework.boot.autoconfigure.info.ProjectInfoAutoConfiguration")
@ConditionalOnCorrosionDiscoveryEnabled
@ConditionalOnBooleanProperty(name = "spring.cloud.service-registry.enabled", matchIfMissing = true)
@EnableConfigurationProperties(CorrosionRegistrationProperties.class)
public final class CorrosionRegistrationAutoConfiguration {

    /** Second name of the machine's bean, unless the application declares its own, whose host is then not searched again. */
    private static final String FOUND_MACHINE = "corrosionFoundMachine";

    @Bean(destroyMethod = "close")
    @Fallback
    @ConditionalOnMissingBean
    CorrosionServiceRegistry corrosionServiceRegistry(
            Corrosion corrosion,
            ObjectProvider<CorrosionDatabases> databases,
            Machine machine,
            CorrosionRegistrationProperties properties,
            ApplicationContext context,
            InetUtils network,
            ObjectProvider<LiveCatalog> catalog) {
        CorrosionServiceRegistry registry =
                registry(Databases.global(corrosion, databases), machine, properties, context, network);
        catalog.ifAvailable(registry::readOwnWritesIn);
        return registry;
    }

    private static CorrosionServiceRegistry registry(
            Corrosion corrosion,
            Machine machine,
            CorrosionRegistrationProperties properties,
            ApplicationContext context,
            InetUtils network) {
        if (!context.containsBean(FOUND_MACHINE)) {
            return new CorrosionServiceRegistry(corrosion, machine);
        }
        Environment environment = context.getEnvironment();
        List<IpNetwork> networks = PreferredNetworks.of(properties, environment).values().stream()
                .map(IpNetwork::parse)
                .toList();
        Corrosion impatient = NodeInternals.of(corrosion)
                .agent()
                .map(AgentSession::withoutWaiting)
                .orElse(corrosion);
        Function<List<IpNetwork>, String> search =
                hostSearch(impatient, properties, environment, server(context), network);
        return new CorrosionServiceRegistry(corrosion, machine, () -> search.apply(networks));
    }

    /** One bean for each registry, so that closing a child context does not remove registrations made elsewhere. */
    @Bean
    @ConditionalOnMissingBean
    HandMadeRegistrations corrosionHandMadeRegistrations(
            CorrosionServiceRegistry registry, CorrosionRegistrationProperties properties) {
        return new HandMadeRegistrations(registry, rules(properties));
    }

    private static RegistrationRules rules(CorrosionRegistrationProperties properties) {
        return new RegistrationRules(
                properties.lifecycle().enabled(),
                properties.deregister(),
                properties.failFast(),
                properties.deregisterDelay());
    }

    @Bean({"corrosionMachine", FOUND_MACHINE})
    @ConditionalOnMissingBean
    Machine corrosionMachine(
            Corrosion corrosion,
            ObjectProvider<CorrosionDatabases> databases,
            CorrosionRegistrationProperties properties,
            Environment environment,
            ApplicationContext context,
            InetUtils network) {
        RegistrationPropertyValidator.validate(properties);
        return MachineRowFactory.machine(
                environment,
                properties,
                PreferredNetworks.of(properties, environment)
                        .find(hostSearch(
                                Databases.global(corrosion, databases),
                                properties,
                                environment,
                                server(context),
                                network)));
    }

    private static Function<List<IpNetwork>, String> hostSearch(
            Corrosion corrosion,
            CorrosionRegistrationProperties properties,
            Environment environment,
            @Nullable Server called,
            InetUtils network) {
        // The search is repeated on another thread, which must not bind: two threads that bind at once can leave Spring
        // Boot's cache of property names on for good.
        InetAddress server = called == null ? serverAddress(environment) : called.address();
        boolean networkIsConfigured = MachineRowFactory.networkIsConfigured(environment);
        return networks -> new AdvertisedHost(
                        properties.hostname(),
                        properties.ipAddress(),
                        properties.preferIpAddress(),
                        networks,
                        server,
                        reachableAddress(corrosion),
                        networkIsConfigured,
                        () -> network.findFirstNonLoopbackHostInfo().getIpAddress())
                .find();
    }

    /**
     * Returns the address at which other nodes reach this machine. With an agent on the same machine, it is that of the agent's
     * node; otherwise the one from which this application connects to the agent.
     */
    private static InetSocketAddress reachableAddress(Corrosion corrosion) {
        InetSocketAddress node = corrosion.status().address();
        AgentSession agent = NodeInternals.of(corrosion).agent().orElse(null);
        if (agent == null) {
            return node;
        }
        InetAddress local = agent.localAddress()
                .orElseThrow(() -> new CorrosionException(
                        "The address of this application is unknown, since its agent does not answer"));
        return local.isLoopbackAddress() ? node : new InetSocketAddress(local, 0);
    }

    /** Returns the server that callers use. */
    private static @Nullable Server server(ApplicationContext context) {
        GrpcServerDetails grpc =
                context.getBeanProvider(GrpcServerDetails.class).getIfAvailable();
        WebServerDetails web = context.getBeanProvider(WebServerDetails.class).getIfAvailable();
        if (grpc != null
                && grpc.server() != null
                && (web == null || context.getEnvironment().getProperty("server.port", int.class, 0) < 0)) {
            return grpc.server();
        }
        return web == null ? null : web.service();
    }

    /** Returns the configured address of the web server, which may be in a child context. */
    private static @Nullable InetAddress serverAddress(Environment environment) {
        return Binder.get(environment).bind("server.address", InetAddress.class).orElse(null);
    }

    @Configuration(proxyBeanMethods = false)
    @Conditional(OnContextRegistrationCondition.class)
    @ConditionalOnBooleanProperty(name = "corrosion.discovery.register", matchIfMissing = true)
    @ConditionalOnBooleanProperty(
            name = "spring.cloud.service-registry.auto-registration.enabled",
            matchIfMissing = true)
    static class AutoRegistration {

        @Bean
        RegistrationFactory corrosionRegistrationFactory(
                CorrosionRegistrationProperties properties,
                CorrosionServiceRegistry registry,
                ObjectProvider<WebServerDetails> web,
                ObjectProvider<BuildProperties> build,
                ApplicationContext context,
                Environment environment) {
            String version = build.stream()
                    .findFirst()
                    .map(BuildProperties::getVersion)
                    .orElseGet(() -> environment.getProperty("spring.application.version", ""));
            return new RegistrationFactory(
                    properties,
                    registry,
                    web.getIfAvailable(),
                    server(context),
                    environment.getProperty("spring.application.name", ""),
                    environment.getProperty(MachineRowFactory.ZONE_PROPERTY, ""),
                    version);
        }

        @Bean
        @Fallback
        @ConditionalOnMissingBean(search = SearchStrategy.CURRENT)
        CorrosionRegistration corrosionRegistration(
                RegistrationFactory factory, ObjectProvider<CorrosionRegistrationCustomizer> customizers) {
            return factory.service(customizers.orderedStream().toList());
        }

        @Bean
        @Fallback
        @ConditionalOnMissingBean(search = SearchStrategy.CURRENT)
        CorrosionAutoServiceRegistration corrosionAutoServiceRegistration(
                ApplicationContext context,
                CorrosionServiceRegistry registry,
                CorrosionRegistration registration,
                RegistrationFactory factory,
                CorrosionRegistrationProperties properties,
                ObjectProvider<RegistrationLifecycle<? super CorrosionRegistration>> callbacks,
                ObjectProvider<CorrosionManagementRegistrationCustomizer> customizers,
                ObjectProvider<ApplicationHealth> health) {
            Supplier<Optional<CorrosionRegistration>> management = registersManagement(context.getEnvironment())
                    ? () -> factory.management(customizers.orderedStream().toList())
                    : Optional::empty;
            return new CorrosionAutoServiceRegistration(
                    context,
                    registry,
                    registration,
                    management,
                    new RegistrationCallbacks(callbacks.orderedStream().toList()),
                    rules(properties),
                    source(properties.health(), health));
        }

        @Bean
        static ProcessMarker corrosionProcessMarker(ListableBeanFactory beans) {
            return new ProcessMarker(beans);
        }

        @Bean
        static StatusEndpointPostProcessor corrosionStatusEndpointPostProcessor(ListableBeanFactory beans) {
            return new StatusEndpointPostProcessor(beans);
        }

        @Bean
        OtherRegistrationStatus corrosionOtherRegistrationStatus(
                ListableBeanFactory beans,
                CorrosionServiceRegistry registry,
                CorrosionRegistration registration,
                CorrosionRegistrationProperties properties) {
            return new OtherRegistrationStatus(
                    beans,
                    registry,
                    registration,
                    new OtherDiscoveryClients(beans)::blocking,
                    properties.health().interval());
        }

        private static boolean registersManagement(Environment environment) {
            return environment.getProperty(
                    "spring.cloud.service-registry.auto-registration.register-management", boolean.class, true);
        }

        private static @Nullable HealthSource source(
                CorrosionRegistrationProperties.Health properties, ObjectProvider<ApplicationHealth> health) {
            ApplicationHealth asked = properties.enabled() ? health.getIfAvailable() : null;
            return asked == null ? null : new HealthSource(asked, properties.interval(), properties.timeout());
        }
    }
}
