/** Server, authentication and sessions. */
@Internal
@NullMarked
package dev.corrosion.postgres.server;

import dev.corrosion.Internal;
import org.jspecify.annotations.NullMarked;
