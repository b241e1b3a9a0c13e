/**
 * Certificates that prove the identity of a node and its membership in a cluster. Independent of the network.
 *
 * <p>Certificates and keys are encoded without BouncyCastle. Spring Cloud loads that library wherever it finds it,
 * which slows the start.
 */
@Internal
@NullMarked
package dev.corrosion.transport.identity;

import dev.corrosion.Internal;
import org.jspecify.annotations.NullMarked;
