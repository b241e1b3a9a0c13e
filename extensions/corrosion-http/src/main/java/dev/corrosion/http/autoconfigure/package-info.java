/** Spring Boot auto-configuration of the HTTP API. */
@Internal
@NullMarked
package dev.corrosion.http.autoconfigure;

import dev.corrosion.Internal;
import org.jspecify.annotations.NullMarked;
