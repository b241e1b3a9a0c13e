/** What depends on wall clocks: the measurement of clock skew, and the expiry of rows. Internal. */
@Internal
@NullMarked
package dev.corrosion.node.time;

import dev.corrosion.Internal;
import org.jspecify.annotations.NullMarked;
