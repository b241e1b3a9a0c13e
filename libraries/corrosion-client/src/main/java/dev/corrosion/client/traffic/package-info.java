/** The rules of the table {@code traffic_rules}, for discovery, the command line and the console. It may change. */
@Internal
@NullMarked
package dev.corrosion.client.traffic;

import dev.corrosion.Internal;
import org.jspecify.annotations.NullMarked;
