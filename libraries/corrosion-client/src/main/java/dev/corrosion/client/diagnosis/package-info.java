/** The diagnosis that the command line, health and the console show. Internal to these modules; it may change. */
@Internal
@NullMarked
package dev.corrosion.client.diagnosis;

import dev.corrosion.Internal;
import org.jspecify.annotations.NullMarked;
