/** What the parts of a node share, such as its event loop. Internal. */
@NullMarked
package dev.corrosion.node.runtime;

import org.jspecify.annotations.NullMarked;
