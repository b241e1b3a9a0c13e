package dev.corrosion.discovery;

import dev.corrosion.CorrosionException;
import dev.corrosion.Internal;
import java.util.ArrayList;
import java.util.List;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.DiscoveryClient;

/** {@link DiscoveryClient} that reads the in-memory snapshot of {@link CorrosionDiscovery}, and blocks only until there is one. */
@Internal
public final class CorrosionDiscoveryClient implements DiscoveryClient {

    private final CorrosionDiscovery discovery;
    private final int order;
    private final OtherDiscoveryClients others;

    /** For the auto-configuration: until there is a snapshot, the client does not hold up the answers of others. */
    public CorrosionDiscoveryClient(CorrosionDiscovery discovery, int order, OtherDiscoveryClients others) {
        this.discovery = discovery;
        this.order = order;
        this.others = others;
    }

    CorrosionDiscovery discovery() {
        return discovery;
    }

    @Override
    public String description() {
        return "Corrosion Discovery Client";
    }

    @Override
    public List<ServiceInstance> getInstances(String serviceId) {
        if (!discovery.isLoaded() && others.answer(client -> client.getInstances(serviceId))) {
            return new ArrayList<>();
        }
        return InstanceCopies.of(discovery.instances(serviceId));
    }

    @Override
    public List<String> getServices() {
        if (!discovery.isLoaded() && others.answer(DiscoveryClient::getServices)) {
            return new ArrayList<>();
        }
        return new ArrayList<>(discovery.services());
    }

    /** @throws CorrosionException if the snapshot is not being updated */
    @Override
    public void probe() {
        discovery.probe();
    }

    @Override
    public int getOrder() {
        return order;
    }
}
