/** Messages that carry, announce and acknowledge versions. Anti-entropy sends fetched versions with them too. */
@Internal
@NullMarked
package dev.corrosion.protocol.broadcast;

import dev.corrosion.Internal;
import org.jspecify.annotations.NullMarked;
