/** Agrees with peers on the tombstones to collect, and collects them. Internal. */
@NullMarked
package dev.corrosion.node.tombstones;

import org.jspecify.annotations.NullMarked;
