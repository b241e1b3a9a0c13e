/** Hundreds of real nodes on one machine. */
@NullMarked
package dev.corrosion.benchmarks.crowd;

import org.jspecify.annotations.NullMarked;
