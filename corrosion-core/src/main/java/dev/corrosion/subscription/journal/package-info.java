/** Journal of durable subscriptions: the delivered state of their queries, on disk next to the database. */
@Internal
@NullMarked
package dev.corrosion.subscription.journal;

import dev.corrosion.Internal;
import org.jspecify.annotations.NullMarked;
