/**
 * Lets lookups follow the tables with priority of another member, the <em>source</em>, while the node's own copy is behind. Internal.
 *
 * <p>A {@code Follower} asks the source for a copy, keeps it in a {@code MemoryCopy}, and then asks for changes. The {@code SourceServer}
 * holds each request until a row has changed, or for a second. Each answer names the versions that the source had when it read the rows.
 * From these, {@code FollowerStateMachine} decides which rows lookups show. The rules are these, and the lower number wins:
 *
 * <ol>
 *   <li>The rows of a source serve only lookups. They are not stored or replicated, and justify no write to the database.
 *   <li>Lookups show the node's own changes on top of these rows, until the source has them.
 *   <li>A node that is not behind and has no follower sends nothing, and keeps no thread and no rows of others.
 *   <li>A source is not behind itself, and the write rules admit its snapshots. It runs no SQL of the follower.
 *   <li>Lookups switch only to a copy with all versions of other nodes that have changed the rows that they have shown. Versions that no
 *       member has are exempt.
 *   <li>A source has few followers, and a follower pauses longer after each refusal. Both keep their state for a while, so that a
 *       series of long transactions costs one copy.
 * </ol>
 */
@Internal
@NullMarked
package dev.corrosion.node.lookups;

import dev.corrosion.Internal;
import org.jspecify.annotations.NullMarked;
