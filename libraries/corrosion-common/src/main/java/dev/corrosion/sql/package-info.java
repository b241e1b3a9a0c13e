/**
 * SQL as text: tokens, names, parameters, and the rules for statements that users pass to a node. Works without a
 * database file; only {@link dev.corrosion.sql.InsertStatement} reads the columns of a table, from a connection that it
 * is given.
 */
@Internal
@NullMarked
package dev.corrosion.sql;

import dev.corrosion.Internal;
import org.jspecify.annotations.NullMarked;
