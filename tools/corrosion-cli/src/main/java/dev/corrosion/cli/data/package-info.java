/** Import and export of the rows of a table. */
@Internal
@NullMarked
package dev.corrosion.cli.data;

import dev.corrosion.Internal;
import org.jspecify.annotations.NullMarked;
