package dev.corrosion.agent;

import dev.corrosion.Corrosion;
import dev.corrosion.http.ApiExtension;
import dev.corrosion.spring.CorrosionDatabases;
import dev.corrosion.spring.autoconfigure.CorrosionOptionsCustomizer;
import dev.corrosion.spring.internal.Databases;
import io.micrometer.core.instrument.binder.MeterBinder;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.support.BeanDefinitionRegistryPostProcessor;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.Environment;

/** Beans that the agent has in addition to those of the starter. */
@Configuration(proxyBeanMethods = false)
class AgentConfiguration {

    /** An agent has no listeners, and events would make it derive the instances of every service. */
    @Bean
    static BeanDefinitionRegistryPostProcessor withoutDiscoveryEvents() {
        return beans -> {
            if (beans.containsBeanDefinition("corrosionDiscoveryEventPublisher")) {
                beans.removeBeanDefinition("corrosionDiscoveryEventPublisher");
            }
        };
    }

    /** Agents without a name of their own may serve different applications. */
    @Bean
    CorrosionOptionsCustomizer unnamedApplication(Environment environment) {
        String name = environment.getProperty("spring.application.name");
        return options -> options.application(AgentApplication.DEFAULT_NAME.equals(name) ? null : name);
    }

    /** Names the node after its host, unless the operator has named the node or the application. */
    @Bean
    CorrosionOptionsCustomizer namedAfterHost(Environment environment) {
        return options -> {
            if (!environment.containsProperty("corrosion.node.name")
                    && AgentApplication.DEFAULT_NAME.equals(environment.getProperty("spring.application.name"))) {
                HostName.find().ifPresent(options::name);
            }
        };
    }

    @Bean
    ApiExtension metricsEndpoint(
            Corrosion corrosion, ObjectProvider<CorrosionDatabases> databases, ObjectProvider<MeterBinder> others) {
        return new MetricsEndpoint(
                Databases.of(corrosion, databases), others.orderedStream().toList());
    }
}
