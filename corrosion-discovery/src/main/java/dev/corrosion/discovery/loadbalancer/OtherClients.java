package dev.corrosion.discovery.loadbalancer;

import dev.corrosion.discovery.OtherDiscoveryClients;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.cloud.client.discovery.ReactiveDiscoveryClient;
import org.springframework.cloud.client.discovery.simple.SimpleDiscoveryClient;
import org.springframework.cloud.client.discovery.simple.reactive.SimpleReactiveDiscoveryClient;

/**
 * Discovery clients of the application other than those of this module. Spring Cloud's simple clients, which every
 * application has, are asked for their configured instances. For other clients, instances are assumed to exist, since a
 * lookup might require a call over the network.
 */
public final class OtherClients {

    private final OtherDiscoveryClients others;

    /** @param beans searched on first use, since discovery clients may be created late */
    public OtherClients(ListableBeanFactory beans) {
        this.others = new OtherDiscoveryClients(beans);
    }

    /** Returns whether it is certain that no other client has instances of a service. Runs for each call. */
    public boolean lack(String serviceId) {
        for (DiscoveryClient client : others.blocking()) {
            if (!lacks(client, serviceId)) {
                return false;
            }
        }
        for (ReactiveDiscoveryClient client : others.reactive()) {
            if (!lacks(client, serviceId)) {
                return false;
            }
        }
        return true;
    }

    private static boolean lacks(DiscoveryClient client, String serviceId) {
        return client instanceof SimpleDiscoveryClient
                && client.getInstances(serviceId).isEmpty();
    }

    private static boolean lacks(ReactiveDiscoveryClient client, String serviceId) {
        return client instanceof SimpleReactiveDiscoveryClient simple
                && simple.getInstances(serviceId)
                        .hasElements()
                        .toFuture()
                        .getNow(true)
                        .equals(false);
    }
}
