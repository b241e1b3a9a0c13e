package dev.corrosion.spring.autoconfigure;

import dev.corrosion.Corrosion;
import dev.corrosion.Internal;
import dev.corrosion.client.CorrosionClient;
import dev.corrosion.spring.CorrosionDatabases;
import dev.corrosion.spring.actuate.AgentHealthIndicator;
import dev.corrosion.spring.actuate.CorrosionHealthIndicator;
import dev.corrosion.spring.internal.Databases;
import dev.corrosion.spring.listener.CorrosionListeners;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.health.autoconfigure.contributor.ConditionalOnEnabledHealthIndicator;
import org.springframework.boot.health.contributor.CompositeHealthContributor;
import org.springframework.boot.health.contributor.HealthContributor;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.context.annotation.Bean;

/** Auto-configuration of the health indicator. Disabled by {@code management.health.corrosion.enabled=false}. */
@AutoConfiguration(after = CorrosionAutoConfiguration.class)
@ConditionalOnClass({HealthIndicator.class, ConditionalOnEnabledHealthIndicator.class})
@ConditionalOnBean(Corrosion.class)
@ConditionalOnEnabledHealthIndicator("corrosion")
@Internal
public final class CorrosionHealthAutoConfiguration {

    @Bean
    @ConditionalOnLocalNode
    @ConditionalOnMissingBean(name = {"corrosionHealthIndicator", "corrosionHealthContributor"})
    CorrosionHealthIndicator corrosionHealthIndicator(
            Corrosion corrosion,
            ObjectProvider<CorrosionDatabases> databases,
            ObjectProvider<CorrosionListeners> listeners) {
        return new CorrosionHealthIndicator(
                Databases.global(corrosion, databases),
                () -> listeners.stream()
                        .flatMap(all -> all.sharedCalls().refusals().stream())
                        .toList(),
                () -> listeners.stream().flatMap(all -> all.delays().stream()).toList());
    }

    @Bean
    @ConditionalOnBean(CorrosionDatabases.class)
    @ConditionalOnMissingBean(name = "corrosionDatabasesHealthContributor")
    HealthContributor corrosionDatabasesHealthContributor(CorrosionDatabases databases) {
        return CompositeHealthContributor.fromMap(
                databases.named(),
                corrosion -> corrosion instanceof CorrosionClient client
                        ? new AgentHealthIndicator(client)
                        : new CorrosionHealthIndicator(corrosion));
    }

    @Bean("corrosionHealthIndicator")
    @ConditionalOnBean(CorrosionClient.class)
    @ConditionalOnMissingBean(name = {"corrosionHealthIndicator", "corrosionHealthContributor"})
    AgentHealthIndicator corrosionAgentHealthIndicator(
            CorrosionClient client, ObjectProvider<CorrosionDatabases> databases) {
        return new AgentHealthIndicator((CorrosionClient) Databases.global(client, databases));
    }
}
