package dev.corrosion.discovery.autoconfigure;

import dev.corrosion.Corrosion;
import dev.corrosion.discovery.autoconfigure.WebServerDetails.Server;
import dev.corrosion.discovery.registration.WebServerPort;
import dev.corrosion.spring.autoconfigure.CorrosionAutoConfiguration;
import java.net.InetAddress;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnWebApplication;
import org.springframework.boot.context.properties.bind.BindResult;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.boot.web.server.Ssl;
import org.springframework.boot.web.server.WebServerSslBundle;
import org.springframework.boot.web.server.autoconfigure.ServerProperties;
import org.springframework.boot.web.server.context.WebServerInitializedEvent;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.Environment;
import org.springframework.util.ClassUtils;

/** Auto-configuration of {@link WebServerDetails} for web applications. */
@AutoConfiguration(after = CorrosionAutoConfiguration.class)
@ConditionalOnBean(Corrosion.class)
@ConditionalOnWebApplication
@ConditionalOnClass({WebServerInitializedEvent.class, ServerProperties.class})
final class WebServerDetailsAutoConfiguration {

    private static final String ACTUATOR =
            "org.springframework.boot.actuate.autoconfigure.endpoint.web.WebEndpointProperties";

    @Bean
    WebServerPort corrosionWebServerPort() {
        return new WebServerPort();
    }

    @Bean
    WebServerDetails corrosionWebServerDetails(
            WebServerPort port,
            ObjectProvider<ServerProperties> properties,
            ContextPath contextPath,
            ObjectProvider<SslBundles> bundles,
            Environment environment) {
        ServerProperties server = properties.getIfAvailable(ServerProperties::new);
        Binder binder = Binder.get(environment);
        BindResult<Ssl> ownSsl = binder.bind("management.server.ssl", Ssl.class);
        Ssl managementSsl = ownSsl.orElse(server.getSsl());
        CertifiedHost certified = certified("server.ssl", server.getSsl(), bundles);
        return new WebServerDetails(
                new Server(server.getAddress(), isEnabled(server.getSsl()), contextPath.path(), port::get, certified),
                new Server(
                        binder.bind("management.server.address", InetAddress.class)
                                .orElse(server.getAddress()),
                        isEnabled(managementSsl),
                        environment.getProperty("management.server.base-path", ""),
                        port::management,
                        ownSsl.isBound() ? certified("management.server.ssl", managementSsl, bundles) : certified),
                ClassUtils.isPresent(ACTUATOR, null) ? ActuatorPaths.of(environment, contextPath.servlet()) : null);
    }

    private static CertifiedHost certified(String property, @Nullable Ssl ssl, ObjectProvider<SslBundles> bundles) {
        return new CertifiedHost(
                property,
                () -> isEnabled(ssl)
                        ? CertificateNames.of(WebServerSslBundle.get(ssl, bundles.getIfAvailable()))
                        : List.of(),
                new CertifiedHost.Resolver());
    }

    private static boolean isEnabled(@Nullable Ssl ssl) {
        return ssl != null && ssl.isEnabled();
    }

    /** Common prefix of the application's paths, and the path of the dispatcher servlet below it. */
    record ContextPath(String path, String servlet) {}

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnWebApplication(type = ConditionalOnWebApplication.Type.SERVLET)
    static class Servlet {

        @Bean
        ContextPath corrosionContextPath(Environment environment) {
            return new ContextPath(
                    environment.getProperty("server.servlet.context-path", ""),
                    environment.getProperty("spring.mvc.servlet.path", ""));
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnWebApplication(type = ConditionalOnWebApplication.Type.REACTIVE)
    static class Reactive {

        @Bean
        ContextPath corrosionContextPath(Environment environment) {
            return new ContextPath(environment.getProperty("spring.webflux.base-path", ""), "");
        }
    }
}
