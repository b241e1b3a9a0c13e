/** Certificates that prove the identity of a node and its membership in a cluster. Independent of the network. */
@Internal
@NullMarked
package dev.corrosion.transport.identity;

import dev.corrosion.Internal;
import org.jspecify.annotations.NullMarked;
