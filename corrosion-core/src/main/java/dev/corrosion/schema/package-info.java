/** Declared schema: read by SQLite itself, compared with the database, and applied without ever losing data. */
@Internal
@NullMarked
package dev.corrosion.schema;

import dev.corrosion.Internal;
import org.jspecify.annotations.NullMarked;
