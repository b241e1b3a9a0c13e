/** Counts failed calls while instances restart or crash. */
@NullMarked
package dev.corrosion.benchmarks.rolling;

import org.jspecify.annotations.NullMarked;
