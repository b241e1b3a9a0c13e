package dev.corrosion.spring.autoconfigure;

import dev.corrosion.Corrosion;
import dev.corrosion.CorrosionOptions;
import dev.corrosion.Internal;
import dev.corrosion.internal.BuiltInSchemas;
import dev.corrosion.spring.CorrosionDatabases;
import dev.corrosion.spring.internal.Databases;
import dev.corrosion.spring.position.PositionFilter;
import dev.corrosion.spring.position.PositionMetrics;
import dev.corrosion.spring.position.PositionWebFilter;
import dev.corrosion.spring.position.Positions;
import io.micrometer.core.instrument.binder.MeterBinder;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBooleanProperty;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnWebApplication;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.thread.Threading;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.Environment;

/** Auto-configuration of the positions by which a client reads its own writes on each instance. */
@AutoConfiguration(after = CorrosionAutoConfiguration.class)
@ConditionalOnBean(Corrosion.class)
@ConditionalOnBooleanProperty(
        name = {"corrosion.enabled", "corrosion.read-your-writes"},
        matchIfMissing = true)
@Internal
public final class CorrosionPositionAutoConfiguration {

    CorrosionPositionAutoConfiguration() {}

    @Bean
    @ConditionalOnMissingBean
    Positions corrosionPositions(
            Corrosion corrosion,
            ObjectProvider<CorrosionDatabases> provider,
            ObjectProvider<CorrosionOptions> options) {
        CorrosionDatabases databases = Databases.of(corrosion, provider);
        boolean declaresTables = options.stream().anyMatch(BuiltInSchemas::hasOwnTables);
        return new Positions(
                databases.global(), databases.named(), declaresTables ? corrosion : null, Positions.TIMEOUT);
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnWebApplication(type = ConditionalOnWebApplication.Type.SERVLET)
    static class Servlet {

        /** The default of Tomcat and Jetty. */
        private static final int THREADS = 200;

        @Bean
        PositionFilter corrosionPositionFilter(ObjectProvider<Positions> positions, Environment environment) {
            Binder properties = Binder.get(environment);
            int threads = properties
                    .bind("server.tomcat.threads.max", Integer.class)
                    .orElseGet(() -> properties
                            .bind("server.jetty.threads.max", Integer.class)
                            .orElse(THREADS));
            return new PositionFilter(
                    positions::getObject, Threading.VIRTUAL.isActive(environment) ? Integer.MAX_VALUE : threads / 4);
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnWebApplication(type = ConditionalOnWebApplication.Type.REACTIVE)
    static class Reactive {

        @Bean
        PositionWebFilter corrosionPositionWebFilter(Positions positions) {
            return new PositionWebFilter(positions);
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(MeterBinder.class)
    static class Metrics {

        @Bean
        PositionMetrics corrosionPositionMetrics(Positions positions) {
            return new PositionMetrics(positions.counts());
        }
    }
}
