/** Measures how soon subscribers receive changes. */
@NullMarked
package dev.corrosion.benchmarks.subscription;

import org.jspecify.annotations.NullMarked;
