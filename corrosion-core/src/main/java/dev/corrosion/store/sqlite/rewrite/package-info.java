/**
 * Rewrites the statements of users where SQLite would give a wrong result without an error.
 *
 * <p>A decimal column keeps SQLite's affinity NUMERIC, so 10.00 is stored as an INTEGER and 0.10 as a REAL. Files, keys, indexes and
 * changes are therefore the same for nodes of all releases, and comparisons and sorting stay SQLite's own. Only what calculates with
 * a decimal, or stores one, becomes a call of {@code DecimalFunctions}. The {@code Resolver} finds the column and the type of each
 * expression in the syntax tree, and {@code Passes} then replace pieces of the text. A view is replaced by its query if that changes too, and a generated column by its
 * expression.
 *
 * <p>A calculation has two forms. One returns the nearest number, for conditions, sorting and subqueries. The other returns all
 * digits as text, for further calculations, for a column that stores it, and for the result. Both leave to SQLite the rows that it
 * can calculate exactly; see {@code Units}. {@code IndexedCalculations} keeps the indexes on calculations in use.
 *
 * <p>Times are texts, and most columns that hold them are declared as TEXT. So the classes {@code Time...} mostly go by where a value
 * comes from: SQLite's functions, or a parameter that {@link dev.corrosion.sql.TimeSql} has marked. A text of the application is a time
 * only beside a column that is declared as one.
 *
 * <p>A name in double quotes that is no column gets back quotes, since SQLite would take it for a text. The driver cannot turn that
 * off, and stored schemas may rely on it.
 */
@Internal
@NullMarked
package dev.corrosion.store.sqlite.rewrite;

import dev.corrosion.Internal;
import org.jspecify.annotations.NullMarked;
