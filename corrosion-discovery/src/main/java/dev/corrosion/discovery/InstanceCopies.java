package dev.corrosion.discovery;

import dev.corrosion.Internal;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.cloud.client.ServiceInstance;

/**
 * Copies the shared instances of the catalogue for the interfaces of Spring Cloud, whose callers may sort the list and change the
 * metadata. An object of this class serves one supplier of a load balancer, which cannot afford a copy for each call. Thread-safe.
 */
@Internal
public final class InstanceCopies {

    private volatile @Nullable Copy last;

    /** Returns a list that belongs to the caller. Instances of other registries stay as those have returned them. */
    public static List<ServiceInstance> of(List<ServiceInstance> shared) {
        return addCopies(shared, new ArrayList<>(shared.size()));
    }

    private static <L extends List<ServiceInstance>> L addCopies(List<ServiceInstance> shared, L copies) {
        for (ServiceInstance instance : shared) {
            copies.add(instance instanceof CorrosionServiceInstance own ? new CorrosionServiceInstance(own) : instance);
        }
        return copies;
    }

    /** Returns the same copy as before, as Spring Cloud's cache would, until the catalogue or a caller changes the list. */
    @SuppressWarnings("ReferenceEquality") // the catalogue's list is the same object until it changes
    public List<ServiceInstance> reused(List<ServiceInstance> shared) {
        Copy copy = last;
        if (copy == null || copy.original != shared || copy.isChanged()) {
            copy = new Copy(shared);
            last = copy;
        }
        return copy;
    }

    @SuppressWarnings("serial") // instances cannot be serialized
    private static final class Copy extends ArrayList<ServiceInstance> {

        private final List<ServiceInstance> original;
        private final int modificationsOfCopying;

        /** {@code modCount} misses a shuffle. */
        private boolean replaced;

        Copy(List<ServiceInstance> original) {
            super(original.size());
            this.original = original;
            addCopies(original, this);
            this.modificationsOfCopying = modCount;
        }

        @Override
        public ServiceInstance set(int index, ServiceInstance instance) {
            replaced = true;
            return super.set(index, instance);
        }

        boolean isChanged() {
            return replaced || modCount != modificationsOfCopying;
        }
    }
}
