/** Backups, and the files of a node that is stopped. */
@Internal
@NullMarked
package dev.corrosion.cli.backup;

import dev.corrosion.Internal;
import org.jspecify.annotations.NullMarked;
