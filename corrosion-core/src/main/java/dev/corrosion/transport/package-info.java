/**
 * Interface between a node and the network: unreliable datagrams, ordered frames, and exchanges of a request and a
 * streamed response. Implemented by {@code transport.quic}; tests use other implementations.
 */
@Internal
@NullMarked
package dev.corrosion.transport;

import dev.corrosion.Internal;
import org.jspecify.annotations.NullMarked;
