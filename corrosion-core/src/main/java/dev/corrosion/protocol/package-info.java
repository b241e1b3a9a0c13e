/**
 * The encoding of the messages between nodes. The messages are in the packages below, by subject. Declarations of
 * tables are here, because they are hashed and stored in their encoded form.
 */
@Internal
@NullMarked
package dev.corrosion.protocol;

import dev.corrosion.Internal;
import org.jspecify.annotations.NullMarked;
