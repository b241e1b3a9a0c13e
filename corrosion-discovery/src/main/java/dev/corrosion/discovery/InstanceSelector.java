package dev.corrosion.discovery;

import dev.corrosion.discovery.InstanceIndex.InstanceEntry;
import java.util.List;
import org.springframework.cloud.client.ServiceInstance;

/**
 * Selects the instances of a service that callers get, by the rules of the view {@code healthy_instances}: those with
 * the best standing.
 */
final class InstanceSelector {

    private InstanceSelector() {}

    /**
     * Returns the selected instances in the given order.
     *
     * @param filter applied before the best standing is determined
     * @param includeUnhealthy whether to return all instances that the filter accepts, whatever their standing
     */
    static List<ServiceInstance> select(List<InstanceEntry> all, InstanceFilter filter, boolean includeUnhealthy) {
        if (includeUnhealthy) {
            return all.stream()
                    .map(InstanceEntry::instance)
                    .filter(filter::accepts)
                    .<ServiceInstance>map(instance -> instance)
                    .toList();
        }
        return List.copyOf(CatalogService.best(
                candidates(all).stream().filter(filter::accepts).toList()));
    }

    /** Returns the instances that could be called, whether or not there are better ones. */
    static List<CorrosionServiceInstance> candidates(List<InstanceEntry> all) {
        return all.stream()
                .filter(InstanceEntry::callable)
                .map(InstanceEntry::instance)
                .filter(instance -> instance.getStanding() != Standing.OUT)
                .toList();
    }
}
