package dev.corrosion.discovery;

import dev.corrosion.Internal;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.config.BeanPostProcessor;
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

    private final ApplicationContext context;
    private final @Nullable Class<?> admin;

    public MergingPostProcessor(ApplicationContext context) {
        ClassLoader loader = context.getClassLoader();
        this.context = context;
        this.admin = ClassUtils.isPresent(ADMIN, loader) ? ClassUtils.resolveClassName(ADMIN, loader) : null;
    }

    @Override
    public Object postProcessBeforeInitialization(Object bean, String name) {
        if (bean.getClass() == CompositeDiscoveryClient.class) {
            return merged((CompositeDiscoveryClient) bean, false);
        } else if (bean.getClass() == ReactiveCompositeDiscoveryClient.class) {
            return merged((ReactiveCompositeDiscoveryClient) bean);
        } else if (admin != null && admin.isInstance(bean)) {
            // The listener has no setter, and an application may define it or a subclass itself.
            ReflectionUtils.doWithFields(
                    admin, field -> includeUnhealthy(bean, field), field -> field.getType() == DiscoveryClient.class);
        }
        return bean;
    }

    private void includeUnhealthy(Object listener, Field client) throws IllegalAccessException {
        ReflectionUtils.makeAccessible(client);
        if (client.get(listener) instanceof CompositeDiscoveryClient standard) {
            client.set(listener, merged(standard, true));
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
