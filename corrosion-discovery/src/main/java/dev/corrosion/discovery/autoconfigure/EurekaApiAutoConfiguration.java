package dev.corrosion.discovery.autoconfigure;

import dev.corrosion.Corrosion;
import dev.corrosion.CorrosionException;
import dev.corrosion.discovery.catalog.LiveCatalog;
import dev.corrosion.discovery.catalog.SteadyClock;
import dev.corrosion.discovery.eureka.EurekaApi;
import dev.corrosion.http.ApiExtension;
import dev.corrosion.spring.CorrosionDatabases;
import dev.corrosion.spring.autoconfigure.ConditionalOnLocalNode;
import dev.corrosion.spring.internal.Databases;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.List;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBooleanProperty;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.core.env.Environment;

/** Auto-configuration of Eureka's API. Requires the node's HTTP API. */
@AutoConfiguration(after = CorrosionCatalogAutoConfiguration.class)
@ConditionalOnCorrosionDiscoveryEnabled
@ConditionalOnLocalNode
@ConditionalOnClass(ApiExtension.class)
@ConditionalOnBooleanProperty(name = "corrosion.discovery.eureka.enabled", matchIfMissing = true)
@EnableConfigurationProperties(EurekaProperties.class)
@Import(LiveCatalogConfiguration.class)
public final class EurekaApiAutoConfiguration {

    @Bean
    EurekaApi corrosionEurekaApi(
            Corrosion corrosion,
            ObjectProvider<CorrosionDatabases> databases,
            LiveCatalog catalog,
            CorrosionDiscoveryProperties discovery,
            EurekaProperties properties,
            Environment environment) {
        List<String> seeds = Binder.get(environment)
                .bind("corrosion.cluster.bootstrap", Bindable.listOf(String.class))
                .orElseGet(List::of);
        return new EurekaApi(
                Databases.global(corrosion, databases),
                catalog,
                discovery.namespace(),
                seeds.stream().anyMatch(seed -> !seed.isBlank()),
                properties.bridgeUrls().stream()
                        .map(EurekaApiAutoConfiguration::url)
                        .toList(),
                SteadyClock.start());
    }

    /** Does not repeat the text, which may contain a password. */
    private static URI url(String text) {
        try {
            URI url = new URI(text.strip());
            if (url.getHost() != null && List.of("http", "https").contains(String.valueOf(url.getScheme()))) {
                return url;
            }
        } catch (URISyntaxException e) {
            // same error as for a URL of another kind
        }
        throw new CorrosionException("Invalid corrosion.discovery.eureka.bridge-urls; each must be the URL of a Eureka"
                + " server, such as http://user:password@eureka:8761/eureka/");
    }
}
