/** Authorization, for every protocol: tokens, their scopes, and who may read and write which tables. */
@Internal
@NullMarked
package dev.corrosion.internal.access;

import dev.corrosion.Internal;
import org.jspecify.annotations.NullMarked;
