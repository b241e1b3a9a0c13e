package dev.corrosion.discovery.autoconfigure;

import java.net.URI;
import java.time.Duration;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * Properties for the migration from Consul.
 *
 * @param properties Whether to read the spring.cloud.consul.discovery.* properties as defaults for the corresponding
 *     corrosion.discovery.* properties.
 * @param bridge Copying of the services of a Consul agent.
 */
@ConfigurationProperties("corrosion.discovery.consul")
public record ConsulBridgeProperties(
        @DefaultValue("false") boolean properties,
        @DefaultValue Bridge bridge) {

    /**
     * Copying of the services of a Consul agent into the catalogue.
     *
     * @param url URL of a Consul agent, such as http://localhost:8500. During a migration, the node copies the services
     *     of that agent into the catalogue. If unset, no services are copied.
     * @param token Consul ACL token with read access to the agent's services and checks. If unset, no token is sent.
     * @param interval Time between two requests to the Consul agent.
     * @param timeout Time after which a connection attempt or request to the Consul agent is aborted.
     * @param exclude Names of the Consul services that the node does not copy into the catalogue.
     */
    public record Bridge(
            @Nullable URI url,
            @Nullable String token,
            @DefaultValue("1s") Duration interval,
            @DefaultValue("5s") Duration timeout,
            @DefaultValue("consul") Set<String> exclude) {}
}
