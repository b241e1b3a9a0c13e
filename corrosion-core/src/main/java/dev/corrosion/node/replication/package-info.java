/** Sends new versions to peers and applies the received ones. Internal. */
@Internal
@NullMarked
package dev.corrosion.node.replication;

import dev.corrosion.Internal;
import org.jspecify.annotations.NullMarked;
