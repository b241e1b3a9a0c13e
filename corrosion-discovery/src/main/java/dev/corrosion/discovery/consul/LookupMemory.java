package dev.corrosion.discovery.consul;

import dev.corrosion.Corrosion;
import dev.corrosion.CorrosionException;
import dev.corrosion.Statement;
import dev.corrosion.discovery.consul.CatalogEntities.Instance;
import dev.corrosion.discovery.consul.CatalogEntities.Node;
import dev.corrosion.store.OverloadedException;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/** Limits the memory of the lookups that run at one time. Each reserves its share before it reads. Thread-safe. */
final class LookupMemory {

    /** Estimates the bytes of rows, objects and text of an answer, in which each check repeats the tags. */
    private static final String COST = """
            SELECT coalesce(sum(3000 + 8 * (octet_length(tags) + octet_length(metadata) + octet_length(status_detail))
                + (SELECT coalesce(sum(1000 + 8 * (octet_length(s.tags) + octet_length(definition) + octet_length(output))), 0)
                    FROM checks c WHERE c.instance_id = s.instance_id)), 0)
            FROM services s WHERE namespace = ?""";

    private static final int WAIT_SECONDS = 10;

    private final Corrosion corrosion;
    private final CatalogSource catalog;
    private final int kibibytes;
    private final Semaphore free;

    LookupMemory(Corrosion corrosion, CatalogSource catalog, long bytes) {
        this.corrosion = corrosion;
        this.catalog = catalog;
        this.kibibytes = (int) Math.min(Integer.MAX_VALUE, bytes >> 10);
        this.free = new Semaphore(kibibytes, true);
    }

    /** Returns the catalogue for one lookup, on one thread. */
    Lease lease() {
        return new Lease();
    }

    /** Returns whether a whole namespace can be read with room to spare. */
    boolean fits(String namespace) {
        return cost(Statement.of(COST, namespace)) <= kibibytes * 3L / 4;
    }

    private long cost(Statement estimate) {
        return corrosion.query(estimate).get(0).get(0) instanceof Long bytes ? bytes >> 10 : 0;
    }

    /** Holds the memory of what it has read until it is closed. */
    final class Lease implements CatalogSource, AutoCloseable {

        private int held;

        @Override
        public List<Instance> instances(String namespace) {
            reserve(cost(Statement.of(COST, namespace)));
            return catalog.instances(namespace);
        }

        @Override
        public List<Instance> instances(String namespace, String service) {
            reserve(cost(Statement.of(COST + " AND service = ? COLLATE NOCASE", namespace, service)));
            return catalog.instances(namespace, service);
        }

        @Override
        public List<Node> nodes() {
            return catalog.nodes();
        }

        /** Reserves memory for an answer that is not read from the tables. */
        void reserveText(long characters) {
            reserve(Math.min(kibibytes, (8 * characters) >> 10));
        }

        private void reserve(long wanted) {
            if (held + wanted > kibibytes) {
                throw new CorrosionException("The answer needs about " + (wanted >> 10) + " MiB, and lookups may use "
                        + (kibibytes >> 10) + " MiB; ask for one service, or give the node a larger heap (-Xmx)");
            }
            try {
                if (!free.tryAcquire((int) wanted, WAIT_SECONDS, TimeUnit.SECONDS)) {
                    throw new OverloadedException("Too many large lookups are running; try again");
                }
                held += (int) wanted;
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new CorrosionException("The lookup was cancelled", e);
            }
        }

        @Override
        public void close() {
            free.release(held);
            held = 0;
        }
    }
}
