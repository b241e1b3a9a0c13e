package dev.corrosion.dns.zone;

import java.util.Map;

/**
 * Prepared records of the nodes with a name.
 *
 * @param hosts their hosts by the registered name or address
 */
record NodeRecords(RecordSet records, Map<String, Host> hosts) {}
