/** Decides whether a peer may open a link: proof of its address, mutual TLS and the greeting. Explains refusals. */
@Internal
@NullMarked
package dev.corrosion.transport.quic.handshake;

import dev.corrosion.Internal;
import org.jspecify.annotations.NullMarked;
