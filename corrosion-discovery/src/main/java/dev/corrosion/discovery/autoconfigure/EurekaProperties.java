package dev.corrosion.discovery.autoconfigure;

import java.util.List;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * Properties of Eureka's API.
 *
 * @param enabled Whether to offer Eureka's API below /eureka/. Requires corrosion.http.port.
 * @param bridgeUrls URLs of the Eureka servers with which this node exchanges instances during a migration, as in
 *     eureka.client.service-url.defaultZone.
 */
@ConfigurationProperties("corrosion.discovery.eureka")
record EurekaProperties(
        @DefaultValue("true") boolean enabled, @DefaultValue List<String> bridgeUrls) {}
