package dev.corrosion.console.autoconfigure;

import dev.corrosion.Corrosion;
import dev.corrosion.console.Console;
import dev.corrosion.console.mvc.MvcCsrf;
import dev.corrosion.console.mvc.MvcMount;
import dev.corrosion.http.autoconfigure.CorrosionHttpProperties;
import dev.corrosion.spring.CorrosionDatabases;
import dev.corrosion.spring.internal.Databases;
import dev.corrosion.spring.internal.WebSecurity;
import java.util.Map;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnWebApplication;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.Ordered;
import org.springframework.core.env.Environment;
import org.springframework.web.HttpRequestHandler;
import org.springframework.web.servlet.handler.SimpleUrlHandlerMapping;

/** The console in a Spring MVC application. */
@Configuration(proxyBeanMethods = false)
@ConditionalOnWebApplication(type = ConditionalOnWebApplication.Type.SERVLET)
@ConditionalOnClass(SimpleUrlHandlerMapping.class)
class MvcConfiguration {

    private static final String FILTER_CHAIN = "org.springframework.security.web.SecurityFilterChain";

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

    @Bean
    MvcMount corrosionConsoleMount(Console console, CorrosionConsoleProperties properties) {
        return new MvcMount(console, properties.normalizedPath());
    }

    /** Ordered before the mapping of static resources, which matches every path. */
    @Bean
    SimpleUrlHandlerMapping corrosionConsoleMapping(
            MvcMount mount, CorrosionConsoleProperties properties, ListableBeanFactory beans) {
        HttpRequestHandler handler = WebSecurity.hasSecurity(beans, FILTER_CHAIN) ? new MvcCsrf(mount) : mount;
        return new SimpleUrlHandlerMapping(
                Map.of(properties.normalizedPath() + "/**", handler), Ordered.HIGHEST_PRECEDENCE + 101);
    }
}
