/**
 * Support for the migration from Consul: its agent API, a bridge from a Consul agent, and its configuration properties.
 */
@Internal
@NullMarked
package dev.corrosion.discovery.consul;

import dev.corrosion.Internal;
import org.jspecify.annotations.NullMarked;
