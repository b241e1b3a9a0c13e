/** Live SQL queries: subscriptions whose results are kept up to date. */
@Internal
@NullMarked
package dev.corrosion.subscription;

import dev.corrosion.Internal;
import org.jspecify.annotations.NullMarked;
