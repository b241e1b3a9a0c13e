package dev.corrosion.discovery.loadbalancer;

import dev.corrosion.spring.internal.SpringBean;
import java.util.Map;
import java.util.function.BiFunction;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.cloud.loadbalancer.core.ReactorServiceInstanceLoadBalancer;
import org.springframework.cloud.loadbalancer.support.LoadBalancerClientFactory;
import org.springframework.context.annotation.Bean;
import org.springframework.core.env.Environment;

/**
 * Replaces Spring Cloud's round robin, and the beans through which clients call it. Beans that the application defines
 * stay. Conditional beans could not ensure that, since the configurations of a load balancer's context have no order.
 */
public final class DefaultBeanReplacer implements BeanPostProcessor {

    private static final String SPRING_CLOUD = "org.springframework.cloud.";

    /** The replacements are lambdas, so that no optional class is loaded before its use. */
    static final Map<SpringBean, BiFunction<ConfigurableListableBeanFactory, Object, Object>> REPLACEMENTS = Map.of(
            client(
                            "RestClient",
                            "blockingLoadBalancerClient",
                            "cloud.loadbalancer.blocking.client.BlockingLoadBalancerClient"),
                    (beans, bean) -> new RestClientAttempts(beans),
            client(
                            "WebClient",
                            "loadBalancerExchangeFilterFunction",
                            "cloud.client.loadbalancer.reactive.ReactorLoadBalancerExchangeFilterFunction"),
                    (beans, bean) -> WebClientAttempts.create(beans),
            client(
                            "WebClient",
                            "retryableLoadBalancerExchangeFilterFunction",
                            "cloud.client.loadbalancer.reactive.RetryableLoadBalancerExchangeFilterFunction"),
                    (beans, bean) -> WebClientAttempts.createRetryable(beans),
            client(
                            "Gateway",
                            "gatewayLoadBalancerClientFilter",
                            "cloud.gateway.filter.ReactiveLoadBalancerClientFilter"),
                    (beans, bean) -> new GatewayAttempts(beans),
            client(
                            "Gateway",
                            "proxyExchangeHandlerFunction",
                            "cloud.gateway.server.mvc.handler.ProxyExchangeHandlerFunction"),
                    (beans, bean) -> new GatewayMvcAttempts(beans),
            client(
                            "WebSockets",
                            "reactorNettyWebSocketClient",
                            "web.reactive.socket.client.ReactorNettyWebSocketClient"),
                    (beans, bean) -> new WebSocketAttempts(bean));

    private final ConfigurableListableBeanFactory beans;

    private DefaultBeanReplacer(ConfigurableListableBeanFactory beans) {
        this.beans = beans;
    }

    @Override
    public Object postProcessBeforeInitialization(Object bean, String name) {
        if (!SpringBean.isDefinedIn(SPRING_CLOUD, beans, name)) {
            return bean;
        }
        if (bean instanceof ReactorServiceInstanceLoadBalancer) {
            return balancer(beans);
        }
        for (var replacement : REPLACEMENTS.entrySet()) {
            if (replacement.getKey().matches(beans, bean, name)) {
                return replacement.getValue().apply(beans, bean);
            }
        }
        return bean;
    }

    private static SpringBean client(String client, String name, String type) {
        return new SpringBean(name, "org.springframework." + type, "second attempts and ejection with " + client);
    }

    private static Object balancer(BeanFactory beans) {
        Environment environment = beans.getBean(Environment.class);
        String service = String.valueOf(LoadBalancerClientFactory.getName(environment));
        return beans.getBean(LoadBalancers.class).create(service, ClientSettings.read(service, beans, environment));
    }

    /** For the context of the application, and for that of each load balancer. */
    public static class Registration {

        @Bean
        static DefaultBeanReplacer corrosionDefaultBeanReplacer(ConfigurableListableBeanFactory beans) {
            return new DefaultBeanReplacer(beans);
        }
    }
}
