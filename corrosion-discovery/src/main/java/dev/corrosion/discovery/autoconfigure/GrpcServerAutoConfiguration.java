package dev.corrosion.discovery.autoconfigure;

import dev.corrosion.Corrosion;
import dev.corrosion.discovery.autoconfigure.WebServerDetails.Server;
import dev.corrosion.discovery.registration.CorrosionAutoServiceRegistration;
import dev.corrosion.spring.autoconfigure.CorrosionAutoConfiguration;
import java.net.InetAddress;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.context.properties.bind.BindException;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.context.annotation.Bean;
import org.springframework.context.event.EventListener;
import org.springframework.core.env.Environment;
import org.springframework.grpc.server.lifecycle.GrpcServerLifecycle;
import org.springframework.grpc.server.lifecycle.GrpcServerShutdownEvent;
import org.springframework.grpc.server.lifecycle.GrpcServerStartedEvent;

/** Auto-configuration that follows the server of Spring gRPC. */
@AutoConfiguration(after = CorrosionAutoConfiguration.class)
@ConditionalOnBean(Corrosion.class)
@ConditionalOnClass(GrpcServerLifecycle.class)
final class GrpcServerAutoConfiguration {

    private static final String PREFIX = "spring.grpc.server.";

    private final ConfigurableListableBeanFactory beans;
    private volatile int port;

    GrpcServerAutoConfiguration(ConfigurableListableBeanFactory beans) {
        this.beans = beans;
    }

    @Bean
    GrpcServerDetails corrosionGrpcServerDetails(Environment environment, ObjectProvider<SslBundles> bundles) {
        if (names(GrpcServerLifecycle.class).length == 0) {
            return new GrpcServerDetails(null);
        }
        // Both are in the last phase, but the registration must start after the server and stop before it.
        for (String server : names(GrpcServerLifecycle.class)) {
            for (String registration : names(CorrosionAutoServiceRegistration.class)) {
                beans.registerDependentBean(server, registration);
            }
        }
        String bundle = environment.getProperty(PREFIX + "ssl.bundle", "");
        boolean secure = environment.getProperty(PREFIX + "ssl.enabled", boolean.class, !bundle.isEmpty());
        CertifiedHost certified = new CertifiedHost(
                PREFIX + "ssl",
                () -> secure ? CertificateNames.of(bundles.getObject().getBundle(bundle)) : List.of(),
                new CertifiedHost.Resolver());
        return new GrpcServerDetails(new Server(address(environment), secure, "", () -> port, certified));
    }

    private String[] names(Class<?> type) {
        return beans.getBeanNamesForType(type, true, false);
    }

    private static @Nullable InetAddress address(Environment environment) {
        try {
            return Binder.get(environment)
                    .bind(PREFIX + "address", InetAddress.class)
                    .orElse(null);
        } catch (BindException e) {
            return null; // Spring gRPC 1.0 takes host and port, or a socket file
        }
    }

    @EventListener
    void started(GrpcServerStartedEvent event) {
        if (event.getPort() > 0) { // not a server in the process, or on a socket file
            port = event.getPort();
        }
    }

    /** Lets the server go on for the delay after the deregistration, for which Spring only waits at the end of the phase. */
    @EventListener(GrpcServerShutdownEvent.class)
    void stopping() {
        for (String name : names(CorrosionAutoServiceRegistration.class)) {
            if (beans.getSingleton(name) instanceof CorrosionAutoServiceRegistration registration
                    && !registration.isRunning()) {
                CompletableFuture<Boolean> delayed = new CompletableFuture<>();
                registration.stop(() -> delayed.complete(true));
                delayed.join();
            }
        }
    }
}
