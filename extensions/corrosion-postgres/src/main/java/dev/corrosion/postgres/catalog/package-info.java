/** The tables of {@code pg_catalog} and {@code information_schema}. */
@Internal
@NullMarked
package dev.corrosion.postgres.catalog;

import dev.corrosion.Internal;
import org.jspecify.annotations.NullMarked;
