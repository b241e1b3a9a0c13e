/**
 * Finds the queries that changed rows can affect.
 *
 * <p>Routing does not depend on how a result is maintained:
 *
 * <ol>
 *   <li>{@code TableUses} finds for each use of a table what must hold if adding one row there changes the result: equalities with
 *       constants, and with the rows of other uses. What it cannot prove, it leaves out.
 *   <li>{@code RowConditions} makes one condition for each table of that. Queries with the same conditions share a {@code QueryIndex},
 *       which finds them by their constants.
 *   <li>{@code RowMatcher} tests each written row with its former and its new values, and looks up the rows of other uses. A query
 *       gets references to shared rows, and only as many as it can use, so memory does not grow with rows times queries.
 * </ol>
 *
 * <p>Any set of transactions can be seen as adding and removing one row at a time. Each state on that way has only rows of the first or the
 * last state. So no change is missed if lookups find the rows of both, as when a message and its membership are deleted together.
 */
@Internal
@NullMarked
package dev.corrosion.query.routing;

import dev.corrosion.Internal;
import org.jspecify.annotations.NullMarked;
