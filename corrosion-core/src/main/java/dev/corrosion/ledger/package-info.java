/** Ledger of applied versions: heads, gaps and incomplete versions of every actor. */
@Internal
@NullMarked
package dev.corrosion.ledger;

import dev.corrosion.Internal;
import org.jspecify.annotations.NullMarked;
