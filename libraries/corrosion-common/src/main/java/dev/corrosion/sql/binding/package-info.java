/**
 * Completes the statements of users before they reach a node's connection: with SQL and SQLite's values for their Java values, and with
 * ids for new rows. It reads the syntax tree, and replaces pieces of the text.
 *
 * <p>The bound text of a subscribed query is the identity of a durable subscription, so it must not change between releases.
 */
@Internal
@NullMarked
package dev.corrosion.sql.binding;

import dev.corrosion.Internal;
import org.jspecify.annotations.NullMarked;
