/** Auto-configuration of the DNS server. */
@Internal
@NullMarked
package dev.corrosion.dns.autoconfigure;

import dev.corrosion.Internal;
import org.jspecify.annotations.NullMarked;
