/** The views of the service catalogue, for discovery and the clients of an agent. It may change. */
@Internal
@NullMarked
package dev.corrosion.client.catalog;

import dev.corrosion.Internal;
import org.jspecify.annotations.NullMarked;
