/** Determines the address of this machine that other machines can reach. */
@Internal
@NullMarked
package dev.corrosion.transport.network;

import dev.corrosion.Internal;
import org.jspecify.annotations.NullMarked;
