package dev.corrosion.console.autoconfigure;

import dev.corrosion.Corrosion;
import dev.corrosion.console.Console;
import dev.corrosion.http.ApiMount;
import dev.corrosion.http.HttpApi;
import dev.corrosion.http.autoconfigure.CorrosionHttpAutoConfiguration;
import dev.corrosion.http.autoconfigure.CorrosionHttpProperties;
import dev.corrosion.spring.CorrosionDatabases;
import dev.corrosion.spring.autoconfigure.ConditionalOnLocalNode;
import dev.corrosion.spring.autoconfigure.CorrosionAutoConfiguration;
import dev.corrosion.spring.internal.Databases;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnNotWebApplication;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.ImportRuntimeHints;

/**
 * Auto-configuration of the console. Inactive unless {@code corrosion.console.enabled} is true, and in applications that use an agent,
 * which has its own.
 */
@AutoConfiguration(after = CorrosionAutoConfiguration.class, before = CorrosionHttpAutoConfiguration.class)
@ConditionalOnProperty("corrosion.console.enabled")
@ConditionalOnBean(Corrosion.class)
@ConditionalOnLocalNode
@EnableConfigurationProperties({CorrosionConsoleProperties.class, CorrosionHttpProperties.class})
@Import({MvcConfiguration.class, WebFluxConfiguration.class})
@ImportRuntimeHints(PageHints.class)
public final class CorrosionConsoleAutoConfiguration {

    @Bean
    @ConditionalOnNotWebApplication
    ConsoleSecurity corrosionConsoleSecurity(
            Corrosion corrosion,
            ObjectProvider<CorrosionDatabases> provider,
            CorrosionConsoleProperties properties,
            CorrosionHttpProperties http,
            ApplicationContext context) {
        return new ConsoleSecurity(
                ConsoleSecurity.Server.HTTP_API,
                Databases.of(corrosion, provider).global(),
                properties,
                http,
                context);
    }

    @Bean
    @ConditionalOnNotWebApplication
    ApiMount corrosionConsole(
            Corrosion corrosion, ObjectProvider<CorrosionDatabases> provider, ConsoleSecurity security) {
        CorrosionDatabases databases = Databases.of(corrosion, provider);
        return new Console(databases.global(), databases.named(), security.options()).onPortOfApi();
    }

    @Bean
    @ConditionalOnNotWebApplication
    SmartInitializingSingleton corrosionConsoleServerCheck(ListableBeanFactory beans) {
        return () -> {
            if (beans.getBeanNamesForType(HttpApi.class).length == 0) {
                throw new ConsoleUnavailableException(
                        "corrosion.console.enabled needs a web server, and this application has none:"
                                + " set corrosion.http.port, for example to 8788, and open /corrosion there");
            }
        };
    }
}
