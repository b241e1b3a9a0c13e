package dev.corrosion.console.autoconfigure;

import dev.corrosion.Corrosion;
import dev.corrosion.console.Console;
import dev.corrosion.console.ConsoleOptions;
import dev.corrosion.console.mvc.MvcCsrf;
import dev.corrosion.console.mvc.MvcMount;
import dev.corrosion.http.autoconfigure.CorrosionHttpProperties;
import dev.corrosion.spring.CorrosionDatabases;
import dev.corrosion.spring.internal.Databases;
import java.util.Map;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnWebApplication;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.Ordered;
import org.springframework.web.HttpRequestHandler;
import org.springframework.web.servlet.handler.SimpleUrlHandlerMapping;

/** The console in a Spring MVC application. */
@Configuration(proxyBeanMethods = false)
@ConditionalOnWebApplication(type = ConditionalOnWebApplication.Type.SERVLET)
@ConditionalOnClass(SimpleUrlHandlerMapping.class)
class MvcConfiguration {

    @Bean
    ConsoleSecurity corrosionConsoleSecurity(
            Corrosion corrosion,
            ObjectProvider<CorrosionDatabases> provider,
            CorrosionConsoleProperties properties,
            CorrosionHttpProperties http,
            ApplicationContext context) {
        return new ConsoleSecurity(
                ConsoleSecurity.Server.MVC, Databases.of(corrosion, provider).global(), properties, http, context);
    }

    @Bean
    Console corrosionConsole(
            Corrosion corrosion, ObjectProvider<CorrosionDatabases> provider, ConsoleSecurity security) {
        CorrosionDatabases databases = Databases.of(corrosion, provider);
        return new Console(databases.global(), databases.named(), security.options());
    }

    @Bean
    MvcMount corrosionConsoleMount(Console console, ConsoleSecurity security) {
        ConsoleOptions options = security.options();
        return new MvcMount(console, options.path(), security.authority(), options.withoutToken());
    }

    /** Ordered before the mapping of static resources, which matches every path. */
    @Bean
    SimpleUrlHandlerMapping corrosionConsoleMapping(MvcMount mount, ConsoleSecurity security) {
        HttpRequestHandler handler = security.isSecured() ? new MvcCsrf(mount) : mount;
        return new SimpleUrlHandlerMapping(
                Map.of(security.options().path() + "/**", handler), Ordered.HIGHEST_PRECEDENCE + 101);
    }
}
