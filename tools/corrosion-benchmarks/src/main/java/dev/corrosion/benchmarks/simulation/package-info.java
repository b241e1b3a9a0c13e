/** Simulates large clusters in virtual time. */
@NullMarked
package dev.corrosion.benchmarks.simulation;

import org.jspecify.annotations.NullMarked;
