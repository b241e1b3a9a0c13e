/** Broadcast of new versions: a state machine. Events in, effects out; no clock, thread or socket. */
@Internal
@NullMarked
package dev.corrosion.broadcast;

import dev.corrosion.Internal;
import org.jspecify.annotations.NullMarked;
