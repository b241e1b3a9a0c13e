/** Incremental maintenance of query results: the maintained result with its changes. */
@Internal
@NullMarked
package dev.corrosion.query;

import dev.corrosion.Internal;
import org.jspecify.annotations.NullMarked;
