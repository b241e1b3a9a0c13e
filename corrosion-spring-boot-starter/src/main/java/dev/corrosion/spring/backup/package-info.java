/** Scheduled backups. */
@Internal
@NullMarked
package dev.corrosion.spring.backup;

import dev.corrosion.Internal;
import org.jspecify.annotations.NullMarked;
