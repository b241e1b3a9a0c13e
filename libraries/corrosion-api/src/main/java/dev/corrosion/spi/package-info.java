/**
 * Service provider interface with which {@link dev.corrosion.Corrosion#open} finds the implementation. Not for
 * applications.
 */
@Internal
@NullMarked
package dev.corrosion.spi;

import dev.corrosion.Internal;
import org.jspecify.annotations.NullMarked;
