package dev.corrosion.discovery.loadbalancer;

import java.lang.reflect.Method;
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

    private final ConfigurableListableBeanFactory beans;

    private DefaultBeanReplacer(ConfigurableListableBeanFactory beans) {
        this.beans = beans;
    }

    @Override
    public Object postProcessBeforeInitialization(Object bean, String name) {
        if (!bean.getClass().getName().startsWith("org.springframework.") || !isDefinedBySpringCloud(name)) {
            return bean;
        }
        return switch (bean.getClass().getSimpleName()) {
            case "RoundRobinLoadBalancer" -> balancer();
            case "BlockingLoadBalancerClient" -> new RestClientAttempts(beans);
            case "ReactorLoadBalancerExchangeFilterFunction" -> WebClientAttempts.create(beans);
            case "RetryableLoadBalancerExchangeFilterFunction" -> WebClientAttempts.createRetryable(beans);
            case "ReactiveLoadBalancerClientFilter" -> new GatewayAttempts(beans);
            case "ProxyExchangeHandlerFunction" -> new GatewayMvcAttempts(beans);
            case "ReactorNettyWebSocketClient" -> new WebSocketAttempts(bean);
            default -> bean;
        };
    }

    private boolean isDefinedBySpringCloud(String name) {
        Method method = beans.containsBeanDefinition(name)
                        && beans.getMergedBeanDefinition(name) instanceof RootBeanDefinition definition
                ? definition.getResolvedFactoryMethod()
                : null;
        return method != null && method.getDeclaringClass().getName().startsWith(SPRING_CLOUD);
    }

    private Object balancer() {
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
