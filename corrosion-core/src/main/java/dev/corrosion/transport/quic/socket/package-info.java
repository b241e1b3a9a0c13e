/** The UDP sockets of the QUIC transport and the event loop that serves them. */
@Internal
@NullMarked
package dev.corrosion.transport.quic.socket;

import dev.corrosion.Internal;
import org.jspecify.annotations.NullMarked;
