/**
 * Transport over QUIC (RFC 9000, 9221) with mutual TLS 1.3, based on Netty's codec.
 *
 * <p>All state belongs to a single event loop. Other threads submit tasks to it.
 */
@Internal
@NullMarked
package dev.corrosion.transport.quic;

import dev.corrosion.Internal;
import org.jspecify.annotations.NullMarked;
