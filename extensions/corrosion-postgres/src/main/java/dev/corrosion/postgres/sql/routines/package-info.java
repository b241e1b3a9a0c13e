/** The operators, functions and casts that agree with PostgreSQL, their values, and their errors. */
@Internal
@NullMarked
package dev.corrosion.postgres.sql.routines;

import dev.corrosion.Internal;
import org.jspecify.annotations.NullMarked;
