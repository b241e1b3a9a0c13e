/** Services of processes that are not nodes: a node registers them, runs their checks and owns their rows. */
@Internal
@NullMarked
package dev.corrosion.discovery.foreign;

import dev.corrosion.Internal;
import org.jspecify.annotations.NullMarked;
