/** Compares rows with peers and repairs differences. Internal. */
@Internal
@NullMarked
package dev.corrosion.node.verify;

import dev.corrosion.Internal;
import org.jspecify.annotations.NullMarked;
