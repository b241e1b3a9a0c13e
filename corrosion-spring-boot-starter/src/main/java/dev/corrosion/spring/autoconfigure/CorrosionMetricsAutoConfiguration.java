package dev.corrosion.spring.autoconfigure;

import dev.corrosion.Corrosion;
import dev.corrosion.Internal;
import dev.corrosion.spring.CorrosionDatabases;
import dev.corrosion.spring.actuate.CorrosionMetrics;
import dev.corrosion.spring.actuate.ListenerMetrics;
import dev.corrosion.spring.internal.Databases;
import dev.corrosion.spring.listener.CorrosionListeners;
import io.micrometer.core.instrument.binder.MeterBinder;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.annotation.Bean;

/** Auto-configuration of the metrics of the node. Spring Boot binds them to all meter registries. */
@AutoConfiguration(after = {CorrosionAutoConfiguration.class, CorrosionListenerAutoConfiguration.class})
@ConditionalOnClass(MeterBinder.class)
@ConditionalOnBean(Corrosion.class)
@ConditionalOnLocalNode
@Internal
public final class CorrosionMetricsAutoConfiguration {

    @Bean
    @ConditionalOnMissingBean
    CorrosionMetrics corrosionMetrics(Corrosion corrosion, ObjectProvider<CorrosionDatabases> provider) {
        CorrosionDatabases databases = Databases.of(corrosion, provider);
        return new CorrosionMetrics(databases.global(), databases.named());
    }

    @Bean
    @ConditionalOnMissingBean
    @ConditionalOnBean(CorrosionListeners.class)
    ListenerMetrics corrosionListenerMetrics(Corrosion corrosion, CorrosionListeners listeners) {
        return new ListenerMetrics(corrosion, listeners.sharedCalls());
    }
}
