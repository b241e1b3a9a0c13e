package dev.corrosion.discovery.loadbalancer;

import java.lang.reflect.Method;
import java.util.Map;
import java.util.function.BiFunction;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.cloud.loadbalancer.support.LoadBalancerClientFactory;
import org.springframework.context.annotation.Bean;
import org.springframework.core.env.Environment;

/**
 * Replaces Spring Cloud's round robin, and the beans through which clients call it. Beans that the application defines
 * stay. Conditional beans could not ensure that, since the configurations of a load balancer's context have no order.
 * Types are compared by name, because most are optional.
 */
public final class DefaultBeanReplacer implements BeanPostProcessor {

    private static final String SPRING_CLOUD = "org.springframework.cloud.";

    /** Replacements by the class of the bean. They are lambdas, so that no optional class is loaded before its use. */
    static final Map<String, BiFunction<ConfigurableListableBeanFactory, Object, Object>> REPLACEMENTS = Map.of(
            SPRING_CLOUD + "loadbalancer.core.RoundRobinLoadBalancer",
            (beans, bean) -> balancer(beans),
            SPRING_CLOUD + "loadbalancer.blocking.client.BlockingLoadBalancerClient",
            (beans, bean) -> new RestClientAttempts(beans),
            SPRING_CLOUD + "client.loadbalancer.reactive.ReactorLoadBalancerExchangeFilterFunction",
            (beans, bean) -> WebClientAttempts.create(beans),
            SPRING_CLOUD + "client.loadbalancer.reactive.RetryableLoadBalancerExchangeFilterFunction",
            (beans, bean) -> WebClientAttempts.createRetryable(beans),
            SPRING_CLOUD + "gateway.filter.ReactiveLoadBalancerClientFilter",
            (beans, bean) -> new GatewayAttempts(beans),
            SPRING_CLOUD + "gateway.server.mvc.handler.ProxyExchangeHandlerFunction",
            (beans, bean) -> new GatewayMvcAttempts(beans),
            "org.springframework.web.reactive.socket.client.ReactorNettyWebSocketClient",
            (beans, bean) -> new WebSocketAttempts(bean));

    private final ConfigurableListableBeanFactory beans;

    private DefaultBeanReplacer(ConfigurableListableBeanFactory beans) {
        this.beans = beans;
    }

    @Override
    public Object postProcessBeforeInitialization(Object bean, String name) {
        var replacement = REPLACEMENTS.get(bean.getClass().getName());
        return replacement != null && isDefinedIn(SPRING_CLOUD, beans, name) ? replacement.apply(beans, bean) : bean;
    }

    /** Returns whether the name of the class that defines a bean has this prefix. */
    static boolean isDefinedIn(String prefix, ConfigurableListableBeanFactory beans, String name) {
        Method method = beans.containsBeanDefinition(name)
                        && beans.getMergedBeanDefinition(name) instanceof RootBeanDefinition definition
                ? definition.getResolvedFactoryMethod()
                : null;
        return method != null && method.getDeclaringClass().getName().startsWith(prefix);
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
