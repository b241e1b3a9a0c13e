/** Effect of a backup on writes. */
@NullMarked
package dev.corrosion.benchmarks.backup;

import org.jspecify.annotations.NullMarked;
