/** Wiring: creates the components of a node, connects them, and implements the public API on top of them. */
@Internal
@NullMarked
package dev.corrosion.node;

import dev.corrosion.Internal;
import org.jspecify.annotations.NullMarked;
