/**
 * Protects the files of a database from a second node and from other programs, and detects their loss or damage.
 *
 * <p>POSIX drops all locks of a process on a file when the process closes any handle of that file. Another program
 * could then delete the WAL. So the node renews SQLite's locks and keeps a hard link to the WAL.
 */
@Internal
@NullMarked
package dev.corrosion.store.file;

import dev.corrosion.Internal;
import org.jspecify.annotations.NullMarked;
