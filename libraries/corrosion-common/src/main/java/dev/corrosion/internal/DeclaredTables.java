package dev.corrosion.internal;

import java.util.Map;
import java.util.Set;

/**
 * Names of the tables that applications declare, in lower case, and without those of libraries.
 *
 * @param own those of this node's present schema
 * @param byApplication those of all releases that the node has heard of
 */
public record DeclaredTables(Set<String> own, Map<String, Set<String>> byApplication) {}
