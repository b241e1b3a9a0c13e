/** Auto-configuration of the DNS server. */
@NullMarked
package dev.corrosion.dns.autoconfigure;

import org.jspecify.annotations.NullMarked;
