/** Serves the console from the WebFlux server of the application. */
@Internal
@NullMarked
package dev.corrosion.console.webflux;

import dev.corrosion.Internal;
import org.jspecify.annotations.NullMarked;
