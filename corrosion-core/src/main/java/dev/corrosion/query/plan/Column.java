package dev.corrosion.query.plan;

import dev.corrosion.sql.Affinity;

/**
 * Column of a table.
 *
 * @param name name as declared
 * @param affinity affinity of the declared type
 * @param hidden whether it is excluded from {@code *}
 * @param generated whether it is computed from other columns
 */
public record Column(String name, Affinity affinity, boolean hidden, boolean generated) {}
