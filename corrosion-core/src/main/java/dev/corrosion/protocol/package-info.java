/** Messages between nodes and their encoding. */
@Internal
@NullMarked
package dev.corrosion.protocol;

import dev.corrosion.Internal;
import org.jspecify.annotations.NullMarked;
