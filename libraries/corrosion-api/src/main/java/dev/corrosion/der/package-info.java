/** Encodes and decodes certificates and keys by the distinguished encoding rules. */
@Internal
@NullMarked
package dev.corrosion.der;

import dev.corrosion.Internal;
import org.jspecify.annotations.NullMarked;
