/** Runs membership in a node. Internal. */
@Internal
@NullMarked
package dev.corrosion.node.members;

import dev.corrosion.Internal;
import org.jspecify.annotations.NullMarked;
