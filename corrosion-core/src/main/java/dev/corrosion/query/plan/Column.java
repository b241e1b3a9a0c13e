package dev.corrosion.query.plan;

import dev.corrosion.sql.Affinity;
import dev.corrosion.sql.TimeType;
import org.jspecify.annotations.Nullable;

/**
 * Column of a table.
 *
 * @param name name as declared
 * @param affinity affinity of the declared type
 * @param generated whether it is computed from other columns
 * @param time null unless it is declared with a type of times
 */
public record Column(
        String name,
        Affinity affinity,
        Collation collation,
        boolean generated,
        @Nullable TimeType time) {}
