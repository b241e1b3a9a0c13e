/** The Java types that can be stored, and their conversions to and from the values of SQLite. */
@Internal
@NullMarked
package dev.corrosion.values.internal;

import dev.corrosion.Internal;
import org.jspecify.annotations.NullMarked;
