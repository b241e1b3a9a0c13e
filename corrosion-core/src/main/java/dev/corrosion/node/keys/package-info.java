/** The generator of integer keys, whose design is in docs/internals/keys.md. Internal. */
@Internal
@NullMarked
package dev.corrosion.node.keys;

import dev.corrosion.Internal;
import org.jspecify.annotations.NullMarked;
