/** Code that several modules share, and that needs neither Spring nor a native library. */
@Internal
@NullMarked
package dev.corrosion.internal;

import dev.corrosion.Internal;
import org.jspecify.annotations.NullMarked;
