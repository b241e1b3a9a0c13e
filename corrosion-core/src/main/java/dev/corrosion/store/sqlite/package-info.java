/**
 * Work on a single SQLite connection: opening it, running statements, copying its database and explaining its errors.
 */
@Internal
@NullMarked
package dev.corrosion.store.sqlite;

import dev.corrosion.Internal;
import org.jspecify.annotations.NullMarked;
