/** Actuator endpoint, health indicator and metrics of a node, based on {@link dev.corrosion.NodeStatus}. */
@Internal
@NullMarked
package dev.corrosion.spring.actuate;

import dev.corrosion.Internal;
import org.jspecify.annotations.NullMarked;
