/** Compares rows with peers and repairs differences. Internal. */
@NullMarked
package dev.corrosion.node.verify;

import org.jspecify.annotations.NullMarked;
