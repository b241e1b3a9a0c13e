/** What all messages have in common, and the request for the time of a peer. */
@Internal
@NullMarked
package dev.corrosion.protocol.message;

import dev.corrosion.Internal;
import org.jspecify.annotations.NullMarked;
