/** Runs membership in a node. Internal. */
@NullMarked
package dev.corrosion.node.members;

import org.jspecify.annotations.NullMarked;
