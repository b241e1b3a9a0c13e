/** Reads rows in a form that is the same on every node, and compares them. */
@Internal
@NullMarked
package dev.corrosion.crdt.compare;

import dev.corrosion.Internal;
import org.jspecify.annotations.NullMarked;
