/**
 * Incremental maintenance of query results: the maintained result with its changes, and the routing
 * of changed rows to the affected queries.
 */
@Internal
@NullMarked
package dev.corrosion.query;

import dev.corrosion.Internal;
import org.jspecify.annotations.NullMarked;
