/**
 * The clocks of a database: triggers that record local writes, the rules for merging changes of other nodes, and reading
 * the changes back. All of it shares the layout of the clock tables.
 *
 * <p>Clock tables are keyed by a copy of the primary key. Rowids are stable only for an INTEGER PRIMARY KEY, and
 * tombstones have none.
 */
@Internal
@NullMarked
package dev.corrosion.crdt.replica;

import dev.corrosion.Internal;
import org.jspecify.annotations.NullMarked;
