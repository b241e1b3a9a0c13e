/** Code that the modules with Jackson share. Not for applications. */
@Internal
@NullMarked
package dev.corrosion.client.internal;

import dev.corrosion.Internal;
import org.jspecify.annotations.NullMarked;
