/** Agrees with peers on the tombstones to collect, and collects them. Internal. */
@Internal
@NullMarked
package dev.corrosion.node.tombstones;

import dev.corrosion.Internal;
import org.jspecify.annotations.NullMarked;
