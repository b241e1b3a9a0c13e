/** Compares ledgers with peers and fetches the versions that are missing. Internal. */
@NullMarked
package dev.corrosion.node.antientropy;

import org.jspecify.annotations.NullMarked;
