/** Web console for operators: a static page and the data that it shows. Independent of the web server. */
@Internal
@NullMarked
package dev.corrosion.console;

import dev.corrosion.Internal;
import org.jspecify.annotations.NullMarked;
