/** The catalogue as nodes, instances and checks, which the adapters for Consul and Prometheus share. */
@Internal
@NullMarked
package dev.corrosion.discovery.entries;

import dev.corrosion.Internal;
import org.jspecify.annotations.NullMarked;
