/** Configuration properties and auto-configuration. */
@Internal
@NullMarked
package dev.corrosion.postgres.autoconfigure;

import dev.corrosion.Internal;
import org.jspecify.annotations.NullMarked;
