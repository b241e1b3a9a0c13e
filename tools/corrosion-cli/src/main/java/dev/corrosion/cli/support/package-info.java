/** What the commands share: the connection to a node, and output for people and programs. */
@Internal
@NullMarked
package dev.corrosion.cli.support;

import dev.corrosion.Internal;
import org.jspecify.annotations.NullMarked;
