/**
 * Changes, keys and rows of replicated tables, as values that the other packages pass around.
 *
 * <p>The rules are those of cr-sqlite as shipped with Corrosion: the causal length of a row decides whether it exists
 * (odd means it does), and a cell is decided by its column version, then by its value, then by the actor. No clock of
 * any machine is involved.
 */
@Internal
@NullMarked
package dev.corrosion.crdt;

import dev.corrosion.Internal;
import org.jspecify.annotations.NullMarked;
