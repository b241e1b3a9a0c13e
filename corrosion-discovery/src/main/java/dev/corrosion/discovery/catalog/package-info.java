/**
 * The service catalogue in memory, which discovery clients, Consul's API, DNS and Prometheus share. Not part of the
 * API.
 *
 * <p>A node with the HTTP API follows {@code services} and {@code checks} with a query each, and joins them in memory
 * after each step of the subscriptions. The rows of {@code services} then come from the writer without a query. No
 * instance is seen without the checks of its transaction.
 */
@Internal
@NullMarked
package dev.corrosion.discovery.catalog;

import dev.corrosion.Internal;
import org.jspecify.annotations.NullMarked;
