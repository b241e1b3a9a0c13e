package dev.corrosion.console.autoconfigure;

import dev.corrosion.Corrosion;
import dev.corrosion.console.Console;
import dev.corrosion.console.webflux.WebFluxConsole;
import dev.corrosion.http.autoconfigure.CorrosionHttpProperties;
import dev.corrosion.http.webflux.WebFluxMount;
import dev.corrosion.spring.CorrosionDatabases;
import dev.corrosion.spring.internal.Databases;
import dev.corrosion.spring.internal.WebSecurity;
import java.util.Map;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnWebApplication;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.Ordered;
import org.springframework.core.env.Environment;
import org.springframework.web.reactive.handler.SimpleUrlHandlerMapping;

/** The console in a WebFlux application. */
@Configuration(proxyBeanMethods = false)
@ConditionalOnWebApplication(type = ConditionalOnWebApplication.Type.REACTIVE)
@ConditionalOnClass(SimpleUrlHandlerMapping.class)
class WebFluxConfiguration {

    private static final String FILTER_CHAIN = "org.springframework.security.web.server.WebFilterChainProxy";
    private static final String MOUNT = "corrosionConsoleMount";

    @Bean
    Console corrosionConsole(
            Corrosion corrosion,
            ObjectProvider<CorrosionDatabases> provider,
            CorrosionConsoleProperties properties,
            CorrosionHttpProperties http,
            ListableBeanFactory beans,
            Environment environment) {
        boolean secured = WebSecurity.hasSecurity(beans, FILTER_CHAIN);
        CorrosionDatabases databases = Databases.of(corrosion, provider);
        return new Console(
                databases.global(),
                databases.named(),
                ConsoleSecurity.inApplication(properties, http, environment, secured));
    }

    /** Not a candidate for others, since the HTTP API has a bean of this type, too. */
    @Bean(name = MOUNT, defaultCandidate = false)
    WebFluxMount corrosionConsoleMount(
            Console console, CorrosionConsoleProperties properties, CorrosionHttpProperties http) {
        return new WebFluxMount(
                console, properties.normalizedPath(), false, http.limits().requestTimeout());
    }

    /** Ordered before the mapping of static resources, which matches every path. */
    @Bean
    SimpleUrlHandlerMapping corrosionConsoleMapping(
            @Qualifier(MOUNT) WebFluxMount mount, CorrosionConsoleProperties properties, ListableBeanFactory beans) {
        boolean secured = WebSecurity.hasSecurity(beans, FILTER_CHAIN);
        return new SimpleUrlHandlerMapping(
                Map.of(properties.normalizedPath() + "/**", new WebFluxConsole(mount, secured)),
                Ordered.HIGHEST_PRECEDENCE + 101);
    }
}
