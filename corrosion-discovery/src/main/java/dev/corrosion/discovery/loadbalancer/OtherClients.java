package dev.corrosion.discovery.loadbalancer;

import dev.corrosion.discovery.OtherDiscoveryClients;
import dev.corrosion.spring.internal.SpringBean;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.cloud.client.discovery.ReactiveDiscoveryClient;
import org.springframework.cloud.client.discovery.simple.SimpleDiscoveryClient;
import org.springframework.cloud.client.discovery.simple.reactive.SimpleReactiveDiscoveryClient;
import org.springframework.cloud.client.discovery.simple.reactive.SimpleReactiveDiscoveryProperties;
import org.springframework.util.function.SingletonSupplier;

/**
 * Discovery clients of the application other than those of this module. Spring Cloud's simple clients, which every
 * application has, are asked for their configured instances. For other clients, instances are assumed to exist, since a
 * lookup might require a call over the network.
 */
public final class OtherClients {

    private static final String STANDARD = "simpleReactiveDiscoveryClient";

    /** For each client, whether it certainly has no instances of a service. */
    private final Supplier<List<Predicate<String>>> lacking;

    /** @param beans searched on first use, since discovery clients may be created late */
    public OtherClients(ConfigurableListableBeanFactory beans) {
        OtherDiscoveryClients others = new OtherDiscoveryClients(beans);
        this.lacking = SingletonSupplier.of(() -> Stream.concat(
                        others.blocking().stream().map(OtherClients::lacking),
                        others.reactive().stream().map(client -> lacking(client, beans)))
                .toList());
    }

    /** Returns whether it is certain that no other client has instances of a service. Runs for each call. */
    public boolean lack(String serviceId) {
        for (Predicate<String> lacks : lacking.get()) {
            if (!lacks.test(serviceId)) {
                return false;
            }
        }
        return true;
    }

    private static Predicate<String> lacking(DiscoveryClient client) {
        return service -> client instanceof SimpleDiscoveryClient
                && client.getInstances(service).isEmpty();
    }

    private static Predicate<String> lacking(ReactiveDiscoveryClient client, ConfigurableListableBeanFactory beans) {
        // A subscription to Spring Cloud's own client would cost each call 1 %.
        if (SpringBean.isDefinedIn("org.springframework.cloud.", beans, STANDARD)
                && client.equals(beans.getBean(STANDARD))) {
            SimpleReactiveDiscoveryProperties properties = beans.getBean(SimpleReactiveDiscoveryProperties.class);
            return service -> properties.getInstances(service).isEmpty();
        }
        return service -> client instanceof SimpleReactiveDiscoveryClient
                && !client.getInstances(service).hasElements().toFuture().getNow(true);
    }
}
