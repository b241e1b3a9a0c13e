/** Renders files from queries whenever the data changes. */
@Internal
@NullMarked
package dev.corrosion.cli.template;

import dev.corrosion.Internal;
import org.jspecify.annotations.NullMarked;
