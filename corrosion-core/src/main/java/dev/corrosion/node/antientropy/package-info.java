/** Compares ledgers with peers and fetches the versions that are missing. Internal. */
@Internal
@NullMarked
package dev.corrosion.node.antientropy;

import dev.corrosion.Internal;
import org.jspecify.annotations.NullMarked;
