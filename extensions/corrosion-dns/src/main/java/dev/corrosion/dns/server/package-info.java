/** DNS over UDP and TCP, and forwarding of names that are not in the zone. Everything runs on one event loop. */
@Internal
@NullMarked
package dev.corrosion.dns.server;

import dev.corrosion.Internal;
import org.jspecify.annotations.NullMarked;
