/** The command {@code corrosion config}. */
@Internal
@NullMarked
package dev.corrosion.cli.config;

import dev.corrosion.Internal;
import org.jspecify.annotations.NullMarked;
