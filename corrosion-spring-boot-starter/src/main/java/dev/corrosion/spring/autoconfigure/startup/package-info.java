/** What Spring Boot calls at the build, before the beans exist, or when the start has failed. */
@Internal
@NullMarked
package dev.corrosion.spring.autoconfigure.startup;

import dev.corrosion.Internal;
import org.jspecify.annotations.NullMarked;
