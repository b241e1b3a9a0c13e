/** Types of PostgreSQL and their text and binary formats. */
@Internal
@NullMarked
package dev.corrosion.postgres.type;

import dev.corrosion.Internal;
import org.jspecify.annotations.NullMarked;
