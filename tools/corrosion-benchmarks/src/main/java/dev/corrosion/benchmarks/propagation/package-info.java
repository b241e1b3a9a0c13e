/** Measures how soon writes reach other nodes. */
@NullMarked
package dev.corrosion.benchmarks.propagation;

import org.jspecify.annotations.NullMarked;
