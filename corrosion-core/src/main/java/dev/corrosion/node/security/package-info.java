/** Enforces write rules and revocations. Internal. */
@Internal
@NullMarked
package dev.corrosion.node.security;

import dev.corrosion.Internal;
import org.jspecify.annotations.NullMarked;
