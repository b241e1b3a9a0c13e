/** The service catalogue in memory, which discovery clients, Consul's API, DNS and Prometheus share. Not part of the API. */
@NullMarked
package dev.corrosion.discovery.internal;

import org.jspecify.annotations.NullMarked;
