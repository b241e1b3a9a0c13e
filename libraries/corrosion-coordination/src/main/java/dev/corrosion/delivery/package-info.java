/**
 * Delivers each change of a query's result to one instance of an application. It uses only the public API of a node.
 *
 * <p>Each instance of a listener subscribes to the query, and to a replicated table that records what has been handled.
 * The difference between the two is the work that is left, and each instance does its share of it. The classes share
 * these terms:
 *
 * <ul>
 *   <li>The <em>state</em> of a row is a hash of its values and of the query ({@code RowState}).
 *   <li>A <em>mark</em> is a row of {@code corrosion_deliveries} with the state that was handled last. It is to a row
 *       what a committed offset is to a log. Handling the deletion of a row deletes its mark.
 *   <li>A row is <em>open</em> while it needs a call, usually because its state differs from its mark.
 *   <li>The <em>owner</em> of a row is the instance that makes its calls ({@code Assignment}).
 *   <li>An <em>arrival</em> is the memory that a row has entered the result and has had no call yet. A row that also
 *       leaves again has neither a state nor a mark, so without it the row would be lost.
 *   <li>A <em>request</em> is a row of {@code corrosion_failed_deliveries} that asks for a call: an operator's retry,
 *       or an arrival that was <em>stored</em> there to survive a crash.
 *   <li>A <em>side</em> is the instances that pass the same parameters to the query ({@code Sides}).
 *   <li>A <em>receipt</em> replaces a deleted mark for a day or two, so that the arrival on another instance causes no
 *       second call.
 * </ul>
 *
 * <p>{@link dev.corrosion.delivery.ApplicationDelivery} chooses the name under which a listener runs. {@link
 * dev.corrosion.delivery.SharedDelivery} does the input and output. {@code DeliveryState} decides, as a state machine
 * without clocks and threads. Its parts are {@code Instances} (which rows are mine), {@code Backlog} (which are open),
 * {@code RunningCalls} (which are being handled) and {@code Outbox} (what is still to be written).
 *
 * <p>There is no leader, and the instances coordinate only through replicated tables. Since open work is a difference
 * between two tables, an instance that starts or takes over needs no position in a log. {@code SharedDelivery} reaches
 * the node through {@code DeliveryNode}, so the same code runs in the simulation.
 *
 * <p>Rendezvous hashing assigns the rows. Each row belongs to the instance with the highest weight for its key, so only
 * the rows of an instance that comes or goes move. Instances publish in {@code corrosion_listeners} whom they have
 * accepted and which rows they are still handling. A new instance begins when all others have accepted it or have not
 * answered for long. Members that are down do not count, so each side of a partition handles all rows. Delivery is
 * therefore at least once.
 *
 * <p>A data migration must not be repeated. So a runner, and the call of a job without a repeating schedule, go through
 * {@link dev.corrosion.delivery.OneTimeRun}, which keeps a claim and a record among the notes of the listener.
 * {@code JobHistory} picks those that concern it from the notes of all applications.
 */
@Internal
@NullMarked
package dev.corrosion.delivery;

import dev.corrosion.Internal;
import org.jspecify.annotations.NullMarked;
