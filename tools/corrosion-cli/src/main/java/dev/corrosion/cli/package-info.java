/** Command line for operators. */
@Internal
@NullMarked
package dev.corrosion.cli;

import dev.corrosion.Internal;
import org.jspecify.annotations.NullMarked;
