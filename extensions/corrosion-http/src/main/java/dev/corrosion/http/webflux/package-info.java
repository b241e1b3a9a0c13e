/** Serves the HTTP API from the WebFlux server of the application. */
@Internal
@NullMarked
package dev.corrosion.http.webflux;

import dev.corrosion.Internal;
import org.jspecify.annotations.NullMarked;
