/** What is answered: the names of Consul with records that are prepared whenever the catalogue changes. */
@Internal
@NullMarked
package dev.corrosion.dns.zone;

import dev.corrosion.Internal;
import org.jspecify.annotations.NullMarked;
