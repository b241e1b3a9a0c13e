/** Serves the console from the servlet container of a Spring MVC application. */
@Internal
@NullMarked
package dev.corrosion.console.mvc;

import dev.corrosion.Internal;
import org.jspecify.annotations.NullMarked;
