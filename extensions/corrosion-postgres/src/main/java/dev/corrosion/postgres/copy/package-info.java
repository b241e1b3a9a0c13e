/** Formats of the data of COPY. */
@Internal
@NullMarked
package dev.corrosion.postgres.copy;

import dev.corrosion.Internal;
import org.jspecify.annotations.NullMarked;
