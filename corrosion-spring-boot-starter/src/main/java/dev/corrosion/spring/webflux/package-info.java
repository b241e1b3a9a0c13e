/** Live streams in responses of WebFlux. */
@Internal
@NullMarked
package dev.corrosion.spring.webflux;

import dev.corrosion.Internal;
import org.jspecify.annotations.NullMarked;
