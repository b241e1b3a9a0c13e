package dev.corrosion.http.autoconfigure;

import dev.corrosion.http.HttpApi;
import dev.corrosion.http.webflux.WebFluxMount;
import dev.corrosion.internal.access.Scope;
import dev.corrosion.internal.access.TokenFile;
import dev.corrosion.spring.internal.ConditionalOnSetting;
import dev.corrosion.spring.internal.WebSecurity;
import java.util.Map;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnWebApplication;
import org.springframework.context.annotation.Bean;
import org.springframework.core.Ordered;
import org.springframework.web.reactive.handler.SimpleUrlHandlerMapping;

/** Auto-configuration that serves the HTTP API from the WebFlux server of the application, below {@code corrosion.http.base-path}. */
@AutoConfiguration(after = CorrosionHttpAutoConfiguration.class)
@ConditionalOnWebApplication(type = ConditionalOnWebApplication.Type.REACTIVE)
@ConditionalOnClass(SimpleUrlHandlerMapping.class)
@ConditionalOnBean(HttpApi.class)
@ConditionalOnSetting("corrosion.http.base-path")
public final class CorrosionWebFluxAutoConfiguration {

    /** Bean that applies all filter chains, also the default one of Spring Boot. */
    private static final String SECURITY = "org.springframework.security.web.server.WebFilterChainProxy";

    private static final Logger log = LoggerFactory.getLogger(CorrosionWebFluxAutoConfiguration.class);

    @Bean
    WebFluxMount corrosionHttpMount(HttpApi api, CorrosionHttpProperties properties, ListableBeanFactory beans) {
        String path = path(String.valueOf(properties.basePath()));
        String authority = properties.authority(WebSecurity.hasSecurity(beans, SECURITY));
        TokenFile token = authority == null && !api.requiresToken() ? TokenFile.lasting(api.node(), "base-path") : null;
        if (token != null) {
            log.info(
                    "Clients of the HTTP API below {} must send the token in {}. To choose tokens yourself, set corrosion.http.tokens",
                    path,
                    token.path());
        }
        return new WebFluxMount(
                api,
                path,
                new WebFluxMount.Access(authority, Set.of(Scope.READ, Scope.WRITE), token),
                properties.limits().requestTimeout());
    }

    /** Ordered before the mapping of static resources, which matches every path. */
    @Bean
    SimpleUrlHandlerMapping corrosionHttpMapping(WebFluxMount mount, CorrosionHttpProperties properties) {
        String path = path(String.valueOf(properties.basePath()));
        return new SimpleUrlHandlerMapping(Map.of(path + HttpApi.ROOT + "**", mount), Ordered.HIGHEST_PRECEDENCE + 100);
    }

    /** Returns the path with a leading slash and without a trailing one. */
    private static String path(String configured) {
        String path = configured.startsWith("/") ? configured : "/" + configured;
        return path.endsWith("/") ? path.substring(0, path.length() - 1) : path;
    }
}
