/**
 * Declared schema: read by SQLite itself, compared with the database, and applied without ever losing data.
 *
 * <p>The tables of Corrosion's libraries need special treatment, but the core knows none of them by name. A library
 * says what its tables need in one of four ways, which are not for applications:
 *
 * <ul>
 *   <li>The line {@code -- corrosion:library config} in its schema lets applications have different versions of the
 *       table without a warning. Configuration uses it.
 *   <li>The line {@code -- corrosion:priority services checks} does the same, and lets changes of these tables overtake
 *       others at the writer and in the apply queue. Such changes also pass an idle JDBC transaction, or end one that has an
 *       {@code urgentIdleTimeout}. An agent recognizes these writes of its clients by the table that they name.
 *       Discovery uses it.
 *   <li>The line {@code -- corrosion:rewritten services checks} says that the owners of these rows write them again
 *       when they are missing. A node with that line saves none that a snapshot leaves out. Discovery uses it.
 *   <li>{@code ReservedTables} allows names that begin with {@code corrosion_}, keeps
 *       migrations from dropping the tables, and adds warnings to the status. Shared listeners use it.
 * </ul>
 *
 * <p>The lines stand outside of the statements, so they cause no migration. The first two must also hold on a node
 * that only keeps the table for others, so {@code TableOrigin} sends them to peers as a suffix of the application's name.
 */
@Internal
@NullMarked
package dev.corrosion.schema;

import dev.corrosion.Internal;
import org.jspecify.annotations.NullMarked;
