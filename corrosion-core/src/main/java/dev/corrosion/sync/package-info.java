/**
 * Anti-entropy: decides when to fetch missing versions, and from which peer. A state machine; events in, effects out.
 */
@Internal
@NullMarked
package dev.corrosion.sync;

import dev.corrosion.Internal;
import org.jspecify.annotations.NullMarked;
