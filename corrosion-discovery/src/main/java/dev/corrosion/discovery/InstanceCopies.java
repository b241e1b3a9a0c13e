package dev.corrosion.discovery;

import dev.corrosion.Internal;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.List;
import java.util.RandomAccess;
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
        return new Copy(shared, /* isReused= */ false);
    }

    /** Returns the same copy as before, as Spring Cloud's cache would, until the catalogue or a caller changes the list. */
    @SuppressWarnings("ReferenceEquality") // the catalogue's list is the same object until it changes
    public List<ServiceInstance> reused(List<ServiceInstance> shared) {
        Copy copy = last;
        if (copy == null || copy.original != shared || copy.isChanged) {
            copy = new Copy(shared, /* isReused= */ true);
            last = copy;
        }
        return copy;
    }

    /** Copies each instance when it is first read, since many callers want only one of thousands. A caller may share it among threads. */
    private static final class Copy extends AbstractList<ServiceInstance> implements RandomAccess {

        private final List<ServiceInstance> original;
        private @Nullable List<ServiceInstance> own;
        private volatile boolean isChanged;

        /** The instances for readers without the lock, until the list is changed. Only for a list that all calls read. */
        private final @Nullable List<ServiceInstance> unchanged;

        Copy(List<ServiceInstance> original, boolean isReused) {
            this.original = original;
            this.unchanged = isReused ? original.stream().map(Copy::copied).toList() : null;
        }

        private static ServiceInstance copied(ServiceInstance instance) {
            return instance instanceof CorrosionServiceInstance ours && !ours.isCopy()
                    ? new CorrosionServiceInstance(ours)
                    : instance;
        }

        private List<ServiceInstance> own() {
            if (own == null) {
                own = new ArrayList<>(unchanged != null ? unchanged : original);
            }
            return own;
        }

        @Override
        public int size() {
            return isChanged ? changedSize() : original.size();
        }

        private synchronized int changedSize() {
            return own().size();
        }

        @Override
        public ServiceInstance get(int index) {
            return unchanged != null && !isChanged ? unchanged.get(index) : getOwn(index);
        }

        private synchronized ServiceInstance getOwn(int index) {
            List<ServiceInstance> all = own();
            all.set(index, copied(all.get(index)));
            return all.get(index);
        }

        @Override
        public synchronized ServiceInstance set(int index, ServiceInstance instance) {
            ServiceInstance replaced = get(index);
            own().set(index, instance);
            isChanged = true;
            return replaced;
        }

        @Override
        public synchronized void add(int index, ServiceInstance instance) {
            own().add(index, instance);
            isChanged = true;
            modCount++;
        }

        @Override
        public synchronized ServiceInstance remove(int index) {
            ServiceInstance removed = get(index);
            removeRange(index, index + 1);
            return removed;
        }

        @Override
        protected synchronized void removeRange(int from, int to) {
            own().subList(from, to).clear();
            isChanged = true;
            modCount++;
        }
    }
}
