package dev.corrosion.discovery.autoconfigure;

import java.util.List;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * Properties of Eureka's API.
 *
 * @param enabled Whether to offer Eureka's API below /eureka/. Requires corrosion.http.port.
 * @param bridgeUrls URLs of your Eureka servers during a migration, in the form of
 *     eureka.client.service-url.defaultZone. The node exchanges instances with these servers, so that applications on
 *     both sides find each other.
 */
@ConfigurationProperties("corrosion.discovery.eureka")
record EurekaProperties(
        @DefaultValue("true") boolean enabled, @DefaultValue List<String> bridgeUrls) {}
