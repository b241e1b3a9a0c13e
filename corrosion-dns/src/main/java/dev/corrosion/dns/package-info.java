/** DNS server for the services of the cluster. */
@Internal
@NullMarked
package dev.corrosion.dns;

import dev.corrosion.Internal;
import org.jspecify.annotations.NullMarked;
