package dev.corrosion.console.autoconfigure;

import dev.corrosion.Corrosion;
import dev.corrosion.console.Console;
import dev.corrosion.console.ConsoleOptions;
import dev.corrosion.console.webflux.WebFluxCsrf;
import dev.corrosion.http.autoconfigure.CorrosionHttpProperties;
import dev.corrosion.http.webflux.WebFluxMount;
import dev.corrosion.spring.CorrosionDatabases;
import dev.corrosion.spring.internal.Databases;
import java.util.Map;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnWebApplication;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.Ordered;
import org.springframework.web.reactive.handler.SimpleUrlHandlerMapping;
import org.springframework.web.server.WebHandler;

/** The console in a WebFlux application. */
@Configuration(proxyBeanMethods = false)
@ConditionalOnWebApplication(type = ConditionalOnWebApplication.Type.REACTIVE)
@ConditionalOnClass(SimpleUrlHandlerMapping.class)
class WebFluxConfiguration {

    private static final String MOUNT = "corrosionConsoleMount";

    @Bean
    ConsoleSecurity corrosionConsoleSecurity(
            Corrosion corrosion,
            ObjectProvider<CorrosionDatabases> provider,
            CorrosionConsoleProperties properties,
            CorrosionHttpProperties http,
            ApplicationContext context) {
        return new ConsoleSecurity(
                ConsoleSecurity.Server.WEB_FLUX,
                Databases.of(corrosion, provider).global(),
                properties,
                http,
                context);
    }

    @Bean
    Console corrosionConsole(
            Corrosion corrosion, ObjectProvider<CorrosionDatabases> provider, ConsoleSecurity security) {
        CorrosionDatabases databases = Databases.of(corrosion, provider);
        return new Console(databases.global(), databases.named(), security.options());
    }

    /** Not a candidate for others, since the HTTP API has a bean of this type, too. */
    @Bean(name = MOUNT, defaultCandidate = false)
    WebFluxMount corrosionConsoleMount(Console console, ConsoleSecurity security, CorrosionHttpProperties http) {
        ConsoleOptions options = security.options();
        WebFluxMount.Access access = new WebFluxMount.Access(security.authority(), options.withoutToken(), null);
        return new WebFluxMount(console, options.path(), access, http.limits().requestTimeout());
    }

    /** Ordered before the mapping of static resources, which matches every path. */
    @Bean
    SimpleUrlHandlerMapping corrosionConsoleMapping(@Qualifier(MOUNT) WebFluxMount mount, ConsoleSecurity security) {
        WebHandler handler = security.isSecured() ? new WebFluxCsrf(mount) : mount;
        return new SimpleUrlHandlerMapping(
                Map.of(security.options().path() + "/**", handler), Ordered.HIGHEST_PRECEDENCE + 101);
    }
}
