/** Measures how soon callers find and lose instances. */
@NullMarked
package dev.corrosion.benchmarks.discovery;

import org.jspecify.annotations.NullMarked;
