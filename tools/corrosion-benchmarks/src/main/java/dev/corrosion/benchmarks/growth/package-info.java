/** What large tables and large transactions cost a cluster. */
@NullMarked
package dev.corrosion.benchmarks.growth;

import org.jspecify.annotations.NullMarked;
