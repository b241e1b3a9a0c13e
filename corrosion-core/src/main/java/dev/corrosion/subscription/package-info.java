/**
 * Live SQL queries: subscriptions whose results are kept up to date. The classes share these terms:
 *
 * <dl>
 *   <dt>step
 *   <dd>One round of {@code QueryUpdater}: it routes the commits since the last round, and updates waiting queries from one snapshot of
 *       the database. In a {@code ChangeLog}, a step is the changes that one such round has made to one result.
 *   <dt>turn
 *   <dd>The time within a step in which one thread has a query to itself, and does its {@code PendingWork}. Only a turn changes a result.
 *   <dt>line
 *   <dd>The queries in the {@code UpdateQueue} that wait for a turn, differ only in their constants, and cost about the same. The lines
 *       are served in rotation, so thousands of queries of one text do not delay a query of another.
 *   <dt>lockstep
 *   <dd>The mode of the subscriptions to a {@code ModuleQuery}, such as those of the service catalogue. They share one turn, so
 *       their results always show the same commit.
 * </dl>
 */
@Internal
@NullMarked
package dev.corrosion.subscription;

import dev.corrosion.Internal;
import org.jspecify.annotations.NullMarked;
