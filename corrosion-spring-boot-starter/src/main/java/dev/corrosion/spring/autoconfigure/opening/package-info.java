/** Opens a node: chooses its directory, and finds the other nodes of this machine in development mode. */
@Internal
@NullMarked
package dev.corrosion.spring.autoconfigure.opening;

import dev.corrosion.Internal;
import org.jspecify.annotations.NullMarked;
