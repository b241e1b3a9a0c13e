/**
 * Serves, fetches and installs snapshots, which are copies of a whole database, and writes backups. Internal.
 *
 * <p>Before a snapshot replaces the database, the changes that only this node has are <em>transferred</em> into it. In
 * that code, {@code here} and {@code mine} refer to this node's database, and {@code there} and {@code theirs} to the
 * snapshot.
 *
 * <p>The <em>ledger</em> of a database lists the versions (transactions) that it has applied. The <em>causal
 * length</em> of a row counts its inserts and deletions. The <em>horizon</em> and the <em>floor</em> are the highest
 * versions and the highest causal length of collected tombstones; see docs/internals/tombstones.md.
 */
@Internal
@NullMarked
package dev.corrosion.node.snapshot;

import dev.corrosion.Internal;
import org.jspecify.annotations.NullMarked;
