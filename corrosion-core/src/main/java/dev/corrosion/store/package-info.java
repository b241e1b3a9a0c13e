/**
 * SQLite database of a node: one writer thread, a pool of readers, checkpoints, and protection of the files.
 * Independent of replication.
 *
 * <p>The node renews SQLite's locks and keeps a hard link to the WAL. POSIX drops the locks of a process when it closes
 * any handle of the file. Other programs could then delete the WAL.
 */
@Internal
@NullMarked
package dev.corrosion.store;

import dev.corrosion.Internal;
import org.jspecify.annotations.NullMarked;
