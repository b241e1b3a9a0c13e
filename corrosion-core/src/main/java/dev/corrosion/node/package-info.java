/**
 * The running node. This package creates the components and implements the public API. Its subpackages do the I/O for
 * the state machines, and contain replication, snapshots, tombstone collection, verification, expiry and healing.
 */
@Internal
@NullMarked
package dev.corrosion.node;

import dev.corrosion.Internal;
import org.jspecify.annotations.NullMarked;
