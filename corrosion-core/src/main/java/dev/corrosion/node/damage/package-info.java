/** Notices damaged and lost files, and heals the node from its peers. Internal. */
@Internal
@NullMarked
package dev.corrosion.node.damage;

import dev.corrosion.Internal;
import org.jspecify.annotations.NullMarked;
