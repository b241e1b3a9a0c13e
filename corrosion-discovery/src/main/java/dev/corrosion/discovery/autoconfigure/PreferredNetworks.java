package dev.corrosion.discovery.autoconfigure;

import dev.corrosion.IpNetwork;
import java.util.List;
import java.util.function.Function;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.Environment;

/**
 * Networks whose address of this machine is registered: those of services or, if there are none, those of the cluster.
 * The latter are ignored where the host of the node is configured, so that one machine can differ from the others.
 *
 * @param property full name of the property that lists them
 * @param values the networks in CIDR notation, best first
 */
record PreferredNetworks(String property, List<String> values) {

    private static final String CLUSTER = "corrosion.cluster.";

    static PreferredNetworks of(CorrosionRegistrationProperties properties, Environment environment) {
        Binder binder = Binder.get(environment);
        boolean ofCluster = properties.preferredNetworks().isEmpty()
                && !binder.bind(CLUSTER + "host", String.class).isBound()
                && !binder.bind(CLUSTER + "advertised-host", String.class).isBound();
        return ofCluster
                ? new PreferredNetworks(
                        CLUSTER + "network",
                        binder.bind(CLUSTER + "network", Bindable.listOf(String.class))
                                .orElseGet(List::of))
                : new PreferredNetworks("corrosion.discovery.preferred-networks", properties.preferredNetworks());
    }

    /** Returns the host that the search finds in these networks; failures name the property. */
    String find(Function<List<IpNetwork>, String> search) {
        return RegistrationPropertyValidator.convertProperty(
                property,
                values,
                () -> search.apply(values.stream().map(IpNetwork::parse).toList()));
    }
}
