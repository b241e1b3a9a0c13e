/** One run that measures the figures of the README and the manual. */
@NullMarked
package dev.corrosion.benchmarks.figures;

import org.jspecify.annotations.NullMarked;
