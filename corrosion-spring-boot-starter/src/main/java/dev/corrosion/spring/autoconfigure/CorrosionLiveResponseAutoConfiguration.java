package dev.corrosion.spring.autoconfigure;

import dev.corrosion.spring.LiveStreams;
import dev.corrosion.spring.webflux.LiveResultHandler;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnWebApplication;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;

/** Bounds the memory that clients of WebFlux on Reactor Netty take if they do not read a live stream. */
@AutoConfiguration(after = CorrosionAutoConfiguration.class)
@ConditionalOnWebApplication(type = ConditionalOnWebApplication.Type.REACTIVE)
@ConditionalOnClass(
        name = {"reactor.netty.http.server.HttpServer", "org.springframework.web.reactive.DispatcherHandler"})
@ConditionalOnBean(LiveStreams.class)
public final class CorrosionLiveResponseAutoConfiguration {

    CorrosionLiveResponseAutoConfiguration() {}

    @Bean
    LiveResultHandler corrosionLiveResultHandler(ApplicationContext context) {
        return new LiveResultHandler(context);
    }
}
