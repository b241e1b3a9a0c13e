/**
 * Decides when the node of a named database may answer, which holders it joins, and what becomes of the rows that the global database
 * has for its tables. Uses only the interface of a node, and gets threads, time and chance from its caller, so the simulation runs
 * it. Its threads read from the databases, and wait for nothing else.
 */
@Internal
@NullMarked
package dev.corrosion.named;

import dev.corrosion.Internal;
import org.jspecify.annotations.NullMarked;
