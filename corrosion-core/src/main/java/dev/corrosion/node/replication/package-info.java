/** Sends new versions to peers and applies the received ones. Internal. */
@NullMarked
package dev.corrosion.node.replication;

import org.jspecify.annotations.NullMarked;
