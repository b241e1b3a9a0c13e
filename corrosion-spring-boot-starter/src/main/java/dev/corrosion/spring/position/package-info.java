/**
 * Lets a client read its own writes, whichever instance answers it. A {@code Position} names recent transactions. {@code Positions}
 * remembers those of this process, the filters exchange them with clients, and {@code DatabaseWaits} holds a request until the node has them.
 */
@Internal
@NullMarked
package dev.corrosion.spring.position;

import dev.corrosion.Internal;
import org.jspecify.annotations.NullMarked;
