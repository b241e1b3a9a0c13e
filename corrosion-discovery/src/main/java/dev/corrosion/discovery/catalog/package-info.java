/** The service catalogue in memory, which discovery clients, Consul's API, DNS and Prometheus share. Not part of the API. */
@Internal
@NullMarked
package dev.corrosion.discovery.catalog;

import dev.corrosion.Internal;
import org.jspecify.annotations.NullMarked;
