/** Messages by which nodes find each other and detect failures, and the rings in which they order the members. */
@Internal
@NullMarked
package dev.corrosion.protocol.membership;

import dev.corrosion.Internal;
import org.jspecify.annotations.NullMarked;
