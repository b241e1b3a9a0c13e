/** Spring Boot auto-configuration of the console. */
@Internal
@NullMarked
package dev.corrosion.console.autoconfigure;

import dev.corrosion.Internal;
import org.jspecify.annotations.NullMarked;
