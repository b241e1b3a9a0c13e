/** Reads and writes length-prefixed frames on QUIC streams, with a limit on the memory of incomplete frames. */
@Internal
@NullMarked
package dev.corrosion.transport.quic.frame;

import dev.corrosion.Internal;
import org.jspecify.annotations.NullMarked;
