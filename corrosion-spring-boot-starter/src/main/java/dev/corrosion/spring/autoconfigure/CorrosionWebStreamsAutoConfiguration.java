package dev.corrosion.spring.autoconfigure;

import dev.corrosion.Internal;
import dev.corrosion.spring.LiveStreams;
import dev.corrosion.spring.webflux.StreamSessionFilter;
import dev.corrosion.spring.webmvc.StreamSessionHandlers;
import dev.corrosion.spring.webmvc.StreamThreads;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnWebApplication;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.Environment;
import org.springframework.web.server.adapter.WebHttpHandlerBuilder;
import org.springframework.web.server.session.WebSessionManager;

/** Lets server-sent events end with their HTTP session, and gives the streams of Web MVC their threads. */
@AutoConfiguration(after = CorrosionAutoConfiguration.class, afterName = CorrosionWebStreamsAutoConfiguration.WEB_MVC)
@ConditionalOnBean(LiveStreams.class)
@Internal
public final class CorrosionWebStreamsAutoConfiguration {

    static final String WEB_MVC = "org.springframework.boot.webmvc.autoconfigure.WebMvcAutoConfiguration";

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnWebApplication(type = ConditionalOnWebApplication.Type.SERVLET)
    @ConditionalOnClass(name = "org.springframework.web.servlet.DispatcherServlet")
    static class OnWebMvc {

        @Bean
        static StreamSessionHandlers corrosionStreamSessionHandlers() {
            return new StreamSessionHandlers();
        }

        /** With {@code @EnableWebMvc}, Web MVC does not use Spring Boot's executor. */
        @Bean
        @ConditionalOnBean(type = WEB_MVC)
        StreamThreads corrosionStreamThreads(ConfigurableListableBeanFactory beans, Environment environment) {
            return new StreamThreads(beans, environment);
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnWebApplication(type = ConditionalOnWebApplication.Type.REACTIVE)
    static class OnWebFlux {

        @Bean
        StreamSessionFilter corrosionStreamSessionFilter(
                @Qualifier(WebHttpHandlerBuilder.WEB_SESSION_MANAGER_BEAN_NAME) ObjectProvider<WebSessionManager> manager) {
            return new StreamSessionFilter(manager::getIfUnique);
        }
    }
}
