package dev.corrosion.dns.zone;

import java.util.Map;

/**
 * A node of the cluster.
 *
 * @param name name, which other nodes may have as well
 * @param host host name or address at which its services are reached, or an empty string
 * @param rank how likely it is to be reached: of several nodes with a name, those with the lowest rank are found
 */
public record Node(String id, String name, String host, int rank, Map<String, String> metadata) {}
