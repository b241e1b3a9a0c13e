/** The properties and the backups of named databases. */
@Internal
@NullMarked
package dev.corrosion.spring.autoconfigure.databases;

import dev.corrosion.Internal;
import org.jspecify.annotations.NullMarked;
