/** Messages by which two nodes compare and repair their data: anti-entropy, snapshots and verification. */
@Internal
@NullMarked
package dev.corrosion.protocol.sync;

import dev.corrosion.Internal;
import org.jspecify.annotations.NullMarked;
