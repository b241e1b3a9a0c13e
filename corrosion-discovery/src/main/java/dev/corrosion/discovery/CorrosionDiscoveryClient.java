package dev.corrosion.discovery;

import dev.corrosion.CorrosionException;
import java.util.List;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.DiscoveryClient;

/** {@link DiscoveryClient} that reads the in-memory snapshot of {@link CorrosionDiscovery}, and blocks only until there is one. */
public final class CorrosionDiscoveryClient implements DiscoveryClient {

    private final CorrosionDiscovery discovery;
    private final int order;

    public CorrosionDiscoveryClient(CorrosionDiscovery discovery, int order) {
        this.discovery = discovery;
        this.order = order;
    }

    @Override
    public String description() {
        return "Corrosion Discovery Client";
    }

    @Override
    public List<ServiceInstance> getInstances(String serviceId) {
        return discovery.instances(serviceId);
    }

    @Override
    public List<String> getServices() {
        return discovery.services();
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
