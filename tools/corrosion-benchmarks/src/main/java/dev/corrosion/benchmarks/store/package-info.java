/** Compares the cost of writes with plain SQLite. */
@NullMarked
package dev.corrosion.benchmarks.store;

import org.jspecify.annotations.NullMarked;
