/** Integration with Spring Cloud LoadBalancer. */
@Internal
@NullMarked
package dev.corrosion.discovery.loadbalancer;

import dev.corrosion.Internal;
import org.jspecify.annotations.NullMarked;
