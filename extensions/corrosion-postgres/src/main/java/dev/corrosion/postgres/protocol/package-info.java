/** Messages of PostgreSQL's frontend and backend protocol. */
@Internal
@NullMarked
package dev.corrosion.postgres.protocol;

import dev.corrosion.Internal;
import org.jspecify.annotations.NullMarked;
