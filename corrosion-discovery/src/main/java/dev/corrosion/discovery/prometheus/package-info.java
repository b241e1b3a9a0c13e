/** Discovery of the instances by Prometheus. */
@Internal
@NullMarked
package dev.corrosion.discovery.prometheus;

import dev.corrosion.Internal;
import org.jspecify.annotations.NullMarked;
