/** Compares embedded nodes with embedded members of Hazelcast. */
@NullMarked
package dev.corrosion.benchmarks.embedded;

import org.jspecify.annotations.NullMarked;
