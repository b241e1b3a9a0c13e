/** Auto-configuration of service discovery and registration. */
@Internal
@NullMarked
package dev.corrosion.discovery.autoconfigure;

import dev.corrosion.Internal;
import org.jspecify.annotations.NullMarked;
