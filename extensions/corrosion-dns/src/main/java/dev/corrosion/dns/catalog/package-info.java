/** Follows the catalogue of services, the members of the cluster and the addresses of host names. */
@Internal
@NullMarked
package dev.corrosion.dns.catalog;

import dev.corrosion.Internal;
import org.jspecify.annotations.NullMarked;
