package dev.corrosion.discovery.autoconfigure;

import dev.corrosion.Corrosion;
import dev.corrosion.CorrosionException;
import dev.corrosion.discovery.consul.ConsulBridge;
import dev.corrosion.discovery.foreign.ForeignMirror;
import dev.corrosion.spring.CorrosionDatabases;
import dev.corrosion.spring.autoconfigure.ConditionalOnLocalNode;
import dev.corrosion.spring.internal.ConditionalOnSetting;
import dev.corrosion.spring.internal.Databases;
import java.net.URI;
import java.time.Clock;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.annotation.Bean;
import org.springframework.core.env.Environment;

/**
 * Auto-configuration of the bridge that copies the services of a Consul agent. Active if {@code
 * corrosion.discovery.consul.bridge.url} is set.
 */
@AutoConfiguration(after = CorrosionCatalogAutoConfiguration.class)
@ConditionalOnCorrosionDiscoveryEnabled
@ConditionalOnLocalNode
@EnableConfigurationProperties(ConsulBridgeProperties.class)
public final class ConsulBridgeAutoConfiguration {

    @Bean
    @ConditionalOnMissingBean
    @ConditionalOnSetting("corrosion.discovery.consul.bridge.url")
    ConsulBridge corrosionConsulBridge(
            Corrosion corrosion,
            ObjectProvider<CorrosionDatabases> databases,
            ConsulBridgeProperties properties,
            Environment environment) {
        ConsulBridgeProperties.Bridge bridge = properties.bridge();
        URI url = bridge.url();
        if (url == null
                || url.getHost() == null
                || !String.valueOf(url.getScheme()).startsWith("http")) {
            throw new CorrosionException("Invalid corrosion.discovery.consul.bridge.url '" + url
                    + "'; it must be the URL of a Consul agent, such as http://localhost:8500");
        }
        return new ConsulBridge(
                new ConsulBridge.Settings(
                        url,
                        bridge.token(),
                        bridge.interval(),
                        bridge.timeout(),
                        bridge.exclude(),
                        environment.getProperty("corrosion.discovery.namespace", "default")),
                new ForeignMirror(Databases.global(corrosion, databases), "consul", Clock.systemUTC()));
    }
}
