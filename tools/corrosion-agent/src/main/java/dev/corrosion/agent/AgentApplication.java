package dev.corrosion.agent;

import dev.corrosion.config.CorrosionConfigAutoConfiguration;
import dev.corrosion.console.autoconfigure.CorrosionConsoleAutoConfiguration;
import dev.corrosion.discovery.autoconfigure.ConsulBridgeAutoConfiguration;
import dev.corrosion.discovery.autoconfigure.CorrosionAgentAutoConfiguration;
import dev.corrosion.discovery.autoconfigure.CorrosionCatalogAutoConfiguration;
import dev.corrosion.discovery.autoconfigure.CorrosionRegistrationAutoConfiguration;
import dev.corrosion.discovery.autoconfigure.EurekaApiAutoConfiguration;
import dev.corrosion.discovery.autoconfigure.PrometheusTargetsAutoConfiguration;
import dev.corrosion.discovery.autoconfigure.RefusedPortsAutoConfiguration;
import dev.corrosion.dns.autoconfigure.CorrosionDnsAutoConfiguration;
import dev.corrosion.http.autoconfigure.CorrosionHttpAutoConfiguration;
import dev.corrosion.internal.Pool;
import dev.corrosion.memory.Heap;
import dev.corrosion.postgres.autoconfigure.CorrosionPostgresAutoConfiguration;
import dev.corrosion.spring.autoconfigure.CorrosionAutoConfiguration;
import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ThreadFactory;
import java.util.stream.Stream;
import org.springframework.boot.Banner;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.autoconfigure.context.ConfigurationPropertiesAutoConfiguration;
import org.springframework.boot.autoconfigure.context.LifecycleAutoConfiguration;
import org.springframework.boot.autoconfigure.context.PropertyPlaceholderAutoConfiguration;
import org.springframework.boot.autoconfigure.ssl.SslAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.cloud.commons.util.UtilAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Import;
import org.springframework.context.event.ContextClosedEvent;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;

/**
 * Runs a node with the HTTP API. Configured like an application with the starter, by {@code corrosion.yaml} in the current
 * directory or its subdirectory {@code config}, environment variables and arguments.
 *
 * <p>Names its auto-configurations, since looking for them takes a tenth of the start.
 */
@SpringBootConfiguration(proxyBeanMethods = false)
@ImportAutoConfiguration({
    PropertyPlaceholderAutoConfiguration.class,
    ConfigurationPropertiesAutoConfiguration.class,
    LifecycleAutoConfiguration.class,
    SslAutoConfiguration.class,
    UtilAutoConfiguration.class,
    CorrosionAutoConfiguration.class,
    CorrosionConsoleAutoConfiguration.class,
    CorrosionHttpAutoConfiguration.class,
    CorrosionCatalogAutoConfiguration.class,
    CorrosionRegistrationAutoConfiguration.class,
    CorrosionAgentAutoConfiguration.class,
    ConsulBridgeAutoConfiguration.class,
    EurekaApiAutoConfiguration.class,
    PrometheusTargetsAutoConfiguration.class,
    RefusedPortsAutoConfiguration.class,
    CorrosionDnsAutoConfiguration.class,
    CorrosionPostgresAutoConfiguration.class,
    CorrosionConfigAutoConfiguration.class
})
@Import({AgentConfiguration.class, ReadyMessage.class})
public class AgentApplication {

    static final String DEFAULT_NAME = "agent";

    /** Defaults that differ from those of applications. */
    private static final Map<String, Object> DEFAULTS = Map.of(
            "spring.config.name", "corrosion",
            "spring.application.name", DEFAULT_NAME,
            "logging.pattern.console", "%d{yyyy-MM-dd'T'HH:mm:ss.SSSXXX} %-5p %-30.30logger{29} %m%n%wEx",
            "corrosion.http.port", "8788",
            "corrosion.http.limits.max-connections", "10000",
            "corrosion.schema.locations", "file:./schema/*.sql",
            "corrosion.discovery.register", "false",
            "corrosion.subscription.max-rows", "100000",
            "corrosion.node.data-directory", "./data");

    private static final String NO_CLIENT = "--corrosion.agent=";

    public static void main(String[] arguments) throws InterruptedException {
        Heap.guard(System::nanoTime);
        Schedulers.setFactory(new Schedulers.Factory() {
            @Override
            public Scheduler newParallel(int parallelism, ThreadFactory threads) {
                return Pool.scheduler("corrosion-timeouts", parallelism); // Reactor's would keep a thread for each core
            }
        });
        CountDownLatch closed = new CountDownLatch(1);
        SpringApplication application = application();
        application.addInitializers(starting -> QueuedAppender.install());
        ConfigurableApplicationContext context = run(application, arguments);
        context.addApplicationListener((ContextClosedEvent event) -> closed.countDown());
        if (!context.isClosed()) {
            closed.await(); // keeps the JVM alive, for which Spring Boot would start another thread
        }
    }

    /**
     * Runs an agent. The property {@code corrosion.agent}, which may be set as a variable for the command line and for the
     * applications of the host, has no effect on it.
     */
    static ConfigurableApplicationContext run(String... arguments) {
        return run(application(), arguments);
    }

    private static ConfigurableApplicationContext run(SpringApplication application, String... arguments) {
        return application.run(Stream.concat(
                        Arrays.stream(arguments).filter(argument -> !argument.startsWith(NO_CLIENT)),
                        Stream.of(NO_CLIENT))
                .toArray(String[]::new));
    }

    static SpringApplication application() {
        return new SpringApplicationBuilder(AgentApplication.class)
                .web(WebApplicationType.NONE)
                .bannerMode(Banner.Mode.OFF)
                .logStartupInfo(false)
                .properties(DEFAULTS)
                .build();
    }
}
