/** What the parts of a node share, such as its event loop. Internal. */
@Internal
@NullMarked
package dev.corrosion.node.runtime;

import dev.corrosion.Internal;
import org.jspecify.annotations.NullMarked;
