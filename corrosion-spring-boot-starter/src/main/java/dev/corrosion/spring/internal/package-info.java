/** Code that the modules for Spring share. */
@Internal
@NullMarked
package dev.corrosion.spring.internal;

import dev.corrosion.Internal;
import org.jspecify.annotations.NullMarked;
