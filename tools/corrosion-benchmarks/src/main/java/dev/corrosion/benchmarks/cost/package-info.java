/** What a node costs while it does little: CPU time, memory, and the time to copy and to start. */
@NullMarked
package dev.corrosion.benchmarks.cost;

import org.jspecify.annotations.NullMarked;
