/** A node as a program of its own, which applications and the command line use over its HTTP API. */
@Internal
@NullMarked
package dev.corrosion.agent;

import dev.corrosion.Internal;
import org.jspecify.annotations.NullMarked;
