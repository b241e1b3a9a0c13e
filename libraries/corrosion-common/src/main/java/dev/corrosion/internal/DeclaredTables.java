package dev.corrosion.internal;

import java.util.Map;
import java.util.Set;

/**
 * Names of the tables that applications declare, in lower case, and without those of libraries.
 *
 * @param own those of this node's present schema
 * @param byApplication those of all releases that the node has heard of
 * @param isAlone whether the database has never been in a cluster, and so keeps only the present declarations
 */
public record DeclaredTables(Set<String> own, Map<String, Set<String>> byApplication, boolean isAlone) {}
