/**
 * Eureka's HTTP API as an adapter over the catalogue. The rows are the only record of a registration; an agent keeps just the
 * timers of its leases in memory.
 */
@Internal
@NullMarked
package dev.corrosion.discovery.eureka;

import dev.corrosion.Internal;
import org.jspecify.annotations.NullMarked;
