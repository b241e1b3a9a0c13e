/** Refuses requests for which the heap has no room. */
@Internal
@NullMarked
package dev.corrosion.memory;

import dev.corrosion.Internal;
import org.jspecify.annotations.NullMarked;
