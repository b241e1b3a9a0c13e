/** Time of the same operations through each interface of a node, beside plain SQLite. */
@NullMarked
package dev.corrosion.benchmarks.interfaces;

import org.jspecify.annotations.NullMarked;
