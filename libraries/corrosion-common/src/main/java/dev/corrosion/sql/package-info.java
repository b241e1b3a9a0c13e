/**
 * SQL as text: tokens, names, parameters, and the rules for statements that users pass to a node. Opens no database.
 * {@code PlainSql} and {@code TableColumn} run queries on a connection that they are given.
 *
 * <p>A node treats some statements specially:
 *
 * <ul>
 *   <li>A restore or a move copies rows whose triggers have already fired. {@code SkipTriggers.STATEMENT} turns the
 *       triggers of the schema off for the rest of its transaction, while changes are still recorded. It is a fixed
 *       text, because a client could hide a SQL function from the check of its token. {@code ApplicationWrites} marks
 *       transactions in the same way.
 *   <li>Foreign keys do not apply to such a transaction. Expiry and import mark their statements as {@code UncheckedWrites}.
 *   <li>Tracing agents record the statements of the application only. Modules give their own through {@code ModuleSql}, and
 *       {@code PlainSql.prepare} makes a statement in the way that agents do or do not observe.
 * </ul>
 */
@Internal
@NullMarked
package dev.corrosion.sql;

import dev.corrosion.Internal;
import org.jspecify.annotations.NullMarked;
