/** Options, processes, measurements and reports of all benchmarks. */
@NullMarked
package dev.corrosion.benchmarks.support;

import org.jspecify.annotations.NullMarked;
