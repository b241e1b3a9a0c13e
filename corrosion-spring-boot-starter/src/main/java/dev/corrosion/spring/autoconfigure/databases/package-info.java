/** The nodes of named databases: their options, their holders, and the tables that move to them. */
@Internal
@NullMarked
package dev.corrosion.spring.autoconfigure.databases;

import dev.corrosion.Internal;
import org.jspecify.annotations.NullMarked;
