/** SQLite database of a node: one writer thread, a pool of readers, and checkpoints. Independent of replication. */
@Internal
@NullMarked
package dev.corrosion.store;

import dev.corrosion.Internal;
import org.jspecify.annotations.NullMarked;
