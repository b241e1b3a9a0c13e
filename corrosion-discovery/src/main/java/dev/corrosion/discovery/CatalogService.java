package dev.corrosion.discovery;

import dev.corrosion.Internal;
import java.util.List;

/**
 * A service and its instances at one time, as emitted by {@link CorrosionDiscovery#catalogs}. Immutable; the same object
 * until the service changes. Independent of the configured query tags.
 */
public interface CatalogService {

    /** Returns the registered name. If instances spell it differently, this is the first spelling in natural order. */
    String name();

    /**
     * Returns the instances that could be called: they have a valid address, and their standing is not {@link
     * Standing#OUT}. Of these, or of those with some tag, callers should get the {@linkplain #best best}.
     */
    List<CorrosionServiceInstance> candidates();

    /** Returns true only if no instance has a host name. Costs less than {@link #candidates}. */
    @Internal
    default boolean hasOnlyIpAddresses() {
        return false;
    }

    /** Returns the instances with the best standing among the given ones, in the same order. If a traffic rule gives
     * some of them a share of the calls, they are copies with the weights that follow from it. */
    static List<CorrosionServiceInstance> best(List<CorrosionServiceInstance> candidates) {
        Standing best = candidates.stream()
                .map(CorrosionServiceInstance::getStanding)
                .min(Standing::compareTo)
                .orElse(Standing.OUT);
        return CorrosionServiceInstance.weighted(candidates.stream()
                .filter(instance -> instance.getStanding() == best)
                .toList());
    }
}
