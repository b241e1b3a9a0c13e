/**
 * SQL functions for what Hibernate's query language has and SQLite lacks. They calculate as PostgreSQL does in a session
 * that has the time zone of the JVM. Only the dialect of the starter calls them.
 */
@Internal
@NullMarked
package dev.corrosion.store.sqlite.routines;

import dev.corrosion.Internal;
import org.jspecify.annotations.NullMarked;
