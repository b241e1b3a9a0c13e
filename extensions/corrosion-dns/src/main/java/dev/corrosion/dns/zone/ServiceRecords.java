package dev.corrosion.dns.zone;

import dev.corrosion.discovery.CorrosionServiceInstance;
import java.util.IdentityHashMap;
import java.util.Map;

/**
 * Prepared records of a service.
 *
 * @param all records of the healthy instances
 * @param byTag records of the healthy instances that have a tag, by the tag in lower case
 * @param hosts the hosts of all instances by the registered name or address
 * @param endpoints records of all instances, to be used again when others change
 */
record ServiceRecords(
        RecordSet all,
        Map<String, RecordSet> byTag,
        Map<String, Host> hosts,
        IdentityHashMap<CorrosionServiceInstance, Endpoint> endpoints) {}
