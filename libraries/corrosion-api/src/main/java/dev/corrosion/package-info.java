/**
 * Public API of Corrosion.
 *
 * <p>The types of this package are values and interfaces. {@link dev.corrosion.spi.CorrosionProvider} finds the
 * implementation, so that all internal packages can use these types without cyclic dependencies.
 */
@NullMarked
package dev.corrosion;

import org.jspecify.annotations.NullMarked;
