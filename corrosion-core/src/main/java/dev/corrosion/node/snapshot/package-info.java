/** Serves and takes over copies of a whole database. Internal. */
@NullMarked
package dev.corrosion.node.snapshot;

import org.jspecify.annotations.NullMarked;
