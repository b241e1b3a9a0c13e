package dev.corrosion.discovery;

import dev.corrosion.Internal;
import org.springframework.boot.health.contributor.Health;
import org.springframework.cloud.client.discovery.health.DiscoveryHealthIndicator;

/**
 * Contributes {@code corrosion} to Spring Cloud's discovery health: UP while the snapshot of the catalogue is being
 * updated.
 */
@Internal
public final class CorrosionDiscoveryHealthIndicator implements DiscoveryHealthIndicator {

    private final CorrosionDiscovery discovery;

    public CorrosionDiscoveryHealthIndicator(CorrosionDiscovery discovery) {
        this.discovery = discovery;
    }

    @Override
    public String getName() {
        return "corrosion";
    }

    @Override
    public Health health() {
        Health.Builder health = Health.up();
        try {
            if (discovery.isLoaded()) {
                health.withDetail("services", discovery.services());
            }
            discovery.probe();
        } catch (RuntimeException | VirtualMachineError | LinkageError e) {
            health.down(e);
        }
        return health.build();
    }
}
