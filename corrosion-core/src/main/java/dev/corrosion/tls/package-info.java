/**
 * Command line tool that creates certificates for clusters without a certificate authority: {@link
 * dev.corrosion.tls.Tls}.
 */
@Internal
@NullMarked
package dev.corrosion.tls;

import dev.corrosion.Internal;
import org.jspecify.annotations.NullMarked;
