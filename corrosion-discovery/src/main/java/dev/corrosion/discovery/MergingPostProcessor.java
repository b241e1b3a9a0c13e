package dev.corrosion.discovery;

import dev.corrosion.Internal;
import dev.corrosion.spring.internal.SpringBean;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.cloud.client.discovery.ReactiveDiscoveryClient;
import org.springframework.cloud.client.discovery.composite.CompositeDiscoveryClient;
import org.springframework.cloud.client.discovery.composite.reactive.ReactiveCompositeDiscoveryClient;
import org.springframework.context.ApplicationContext;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Replaces Spring Cloud's composite clients if the application has another registry, since they return the instances of only one
 * client. Also gives Spring Boot Admin a client that includes failed instances, since it forgets the others without a notification.
 */
@Internal
public final class MergingPostProcessor implements BeanPostProcessor {

    private static final String ADMIN = "de.codecentric.boot.admin.server.cloud.discovery.InstanceDiscoveryListener";

    private static final String MERGING = "lookups in two registries";
    private static final SpringBean BLOCKING =
            new SpringBean("compositeDiscoveryClient", CompositeDiscoveryClient.class.getName(), MERGING);
    private static final SpringBean REACTIVE = new SpringBean(
            "reactiveCompositeDiscoveryClient", ReactiveCompositeDiscoveryClient.class.getName(), MERGING);

    private final ApplicationContext context;
    private final @Nullable Class<?> admin;

    public MergingPostProcessor(ApplicationContext context) {
        ClassLoader loader = context.getClassLoader();
        this.context = context;
        this.admin = ClassUtils.isPresent(ADMIN, loader) ? ClassUtils.resolveClassName(ADMIN, loader) : null;
    }

    @Override
    public Object postProcessBeforeInitialization(Object bean, String name) {
        var beans = (ConfigurableListableBeanFactory) context.getAutowireCapableBeanFactory();
        if (BLOCKING.matches(beans, bean, name)) {
            return merged((CompositeDiscoveryClient) bean, false);
        } else if (REACTIVE.matches(beans, bean, name)) {
            return merged((ReactiveCompositeDiscoveryClient) bean);
        } else if (admin != null && admin.isInstance(bean)) {
            // The listener has no setter, and an application may define it or a subclass itself.
            Field client = ReflectionUtils.findField(admin, null, DiscoveryClient.class);
            if (client == null) {
                SpringBean.warn("failed instances in Spring Boot Admin", ADMIN + " has no DiscoveryClient");
            } else {
                includeUnhealthy(bean, client);
            }
        }
        return bean;
    }

    private void includeUnhealthy(Object listener, Field client) {
        ReflectionUtils.makeAccessible(client);
        if (ReflectionUtils.getField(client, listener) instanceof CompositeDiscoveryClient standard) {
            ReflectionUtils.setField(client, listener, merged(standard, true));
        }
    }

    private DiscoveryClient merged(CompositeDiscoveryClient standard, boolean includeUnhealthy) {
        List<DiscoveryClient> all = standard.getDiscoveryClients();
        for (DiscoveryClient client : all) {
            if (client instanceof CorrosionDiscoveryClient own
                    && (includeUnhealthy
                            || !MergedDiscoveryClient.peers(all, own).isEmpty())) {
                return new MergedDiscoveryClient(all, own, includeUnhealthy, context);
            }
        }
        return standard;
    }

    private ReactiveDiscoveryClient merged(ReactiveCompositeDiscoveryClient standard) {
        List<ReactiveDiscoveryClient> all = standard.getDiscoveryClients();
        for (ReactiveDiscoveryClient client : all) {
            if (client instanceof CorrosionReactiveDiscoveryClient own
                    && !MergedReactiveDiscoveryClient.peers(all, own).isEmpty()) {
                // No subclass, since the name of the class is part of the IDs of a gateway's routes.
                return new ReactiveCompositeDiscoveryClient(
                        new ArrayList<>(List.of(new MergedReactiveDiscoveryClient(standard, own, context))));
            }
        }
        return standard;
    }
}
