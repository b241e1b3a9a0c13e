package dev.corrosion.discovery.loadbalancer;

import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.cloud.loadbalancer.config.LoadBalancerZoneConfig;
import org.springframework.cloud.loadbalancer.core.DelegatingServiceInstanceListSupplier;
import org.springframework.cloud.loadbalancer.core.NoopServiceInstanceListSupplier;
import org.springframework.cloud.loadbalancer.core.RetryAwareServiceInstanceListSupplier;
import org.springframework.cloud.loadbalancer.core.ServiceInstanceListSupplier;
import org.springframework.cloud.loadbalancer.core.WeightedServiceInstanceListSupplier;
import org.springframework.cloud.loadbalancer.core.ZonePreferenceServiceInstanceListSupplier;
import org.springframework.core.env.Environment;

/**
 * What the application has configured for the calls to one service.
 *
 * @param supplier without the outer layers whose work the {@link Chooser} does
 * @param zone the zone to prefer, if any
 * @param avoidsPrevious whether the retries of Spring Cloud go to another instance
 * @param retries false if the application has retry settings of its own
 */
record ClientSettings(
        ServiceInstanceListSupplier supplier, @Nullable String zone, boolean avoidsPrevious, boolean retries) {

    private static final String PREFIX = "spring.cloud.loadbalancer.";

    /** @param beans the context that Spring Cloud has created for the service */
    static ClientSettings read(String service, BeanFactory beans, Environment environment) {
        ServiceInstanceListSupplier supplier = beans.getBeanProvider(ServiceInstanceListSupplier.class)
                .getIfAvailable(NoopServiceInstanceListSupplier::new);
        boolean avoidsPrevious = supplier.getClass() == RetryAwareServiceInstanceListSupplier.class;
        supplier = avoidsPrevious ? delegate(supplier) : supplier;
        String configuration = DirectLoadBalancerConfiguration.configurationName(environment);
        String zone = null;
        if (configuration.equalsIgnoreCase("zone-preference")
                && supplier.getClass() == ZonePreferenceServiceInstanceListSupplier.class) {
            supplier = delegate(supplier);
            zone = beans.getBean(LoadBalancerZoneConfig.class).getZone();
        } else if (configuration.equalsIgnoreCase("weighted")
                && supplier.getClass() == WeightedServiceInstanceListSupplier.class) {
            supplier = delegate(supplier);
        }
        return new ClientSettings(supplier, zone, avoidsPrevious, !hasRetrySettings(service, environment));
    }

    private static ServiceInstanceListSupplier delegate(ServiceInstanceListSupplier supplier) {
        return ((DelegatingServiceInstanceListSupplier) supplier).getDelegate();
    }

    private static boolean hasRetrySettings(String service, Environment environment) {
        Binder binder = Binder.get(environment);
        Bindable<Map<String, Object>> any = Bindable.mapOf(String.class, Object.class);
        return binder.bind(PREFIX + "retry", any).isBound()
                || (binder.bind(PREFIX + "clients", any).orElseGet(Map::of).get(service) instanceof Map<?, ?> own
                        && own.containsKey("retry"));
    }
}
