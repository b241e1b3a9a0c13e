/** In-memory network for {@link dev.corrosion.test.TestCluster}. Not intended for use by applications. */
@NullMarked
package dev.corrosion.test.network;

import org.jspecify.annotations.NullMarked;
