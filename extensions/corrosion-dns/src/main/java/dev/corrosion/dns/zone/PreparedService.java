package dev.corrosion.dns.zone;

import dev.corrosion.discovery.CatalogService;
import dev.corrosion.discovery.CorrosionServiceInstance;
import java.util.IdentityHashMap;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Prepares the records of a service at the first question; at once if it has host names, which take time to look up. Thread-safe. */
final class PreparedService {

    private final RecordFactory factory;
    private final CatalogService service;
    private final Set<String> hostNames;
    private volatile IdentityHashMap<CorrosionServiceInstance, Endpoint> endpoints;
    private @Nullable ServiceRecords records;

    /** @param before an earlier state, whose records of unchanged instances are used again */
    PreparedService(RecordFactory factory, CatalogService service, @Nullable PreparedService before) {
        this.factory = factory;
        this.service = service;
        this.endpoints = before == null ? new IdentityHashMap<>(0) : before.endpoints;
        this.hostNames = service.hasOnlyIpAddresses()
                ? Set.of()
                : ZoneUpdater.names(Stream.of(records().hosts()));
    }

    Set<String> hostNames() {
        return hostNames;
    }

    synchronized ServiceRecords records() {
        if (records == null) {
            records = factory.service(service, endpoints);
            endpoints = records.endpoints();
        }
        return records;
    }
}
