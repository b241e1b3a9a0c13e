/** Analysis of a query: what it reads, and the plan by which its result is maintained. */
@Internal
@NullMarked
package dev.corrosion.query.plan;

import dev.corrosion.Internal;
import org.jspecify.annotations.NullMarked;
