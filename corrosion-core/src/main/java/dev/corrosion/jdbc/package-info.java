/**
 * {@link javax.sql.DataSource} of the node's database, with readers of its own. Transactions that write borrow the
 * writer connection, so they take the same path as every other write. Users get proxies of the driver's objects.
 *
 * <p>SQLite has one writer, but a method with an open transaction may wait for another write. The transaction is then
 * suspended: rolled back, and replayed when it goes on. It is never committed early.
 *
 * <ul>
 *   <li>{@code SharedWriter} suspends a transaction for writes of its own thread, and {@code TransactionSupervisor} decides
 *       when that happens for other work.
 *   <li>{@code PassingTrial} lets a write of another thread, or received {@code PriorityChanges}, pass early only if
 *       that cannot fail the transaction. At the idle timeout it finds the writes that need uncommitted rows, which fail.
 *   <li>{@code StatementLog} replays the statements, and fails the transaction if a result differs.
 *   <li>{@code RunningTransaction.Draft} and {@code SeparateWrite} check what results do not show: that the changed order
 *       of the writes loses none of them.
 * </ul>
 */
@Internal
@NullMarked
package dev.corrosion.jdbc;

import dev.corrosion.Internal;
import org.jspecify.annotations.NullMarked;
