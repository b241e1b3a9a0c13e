/** A node that stops and starts with its application context, and the reasons to end a start. */
@Internal
@NullMarked
package dev.corrosion.spring.autoconfigure.lifecycle;

import dev.corrosion.Internal;
import org.jspecify.annotations.NullMarked;
