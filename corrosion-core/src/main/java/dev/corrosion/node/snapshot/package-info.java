/** Serves and takes over copies of a whole database. Internal. */
@Internal
@NullMarked
package dev.corrosion.node.snapshot;

import dev.corrosion.Internal;
import org.jspecify.annotations.NullMarked;
