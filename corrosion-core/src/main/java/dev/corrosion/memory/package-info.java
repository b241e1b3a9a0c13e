/** Refuses requests for which the heap has no room. */
@NullMarked
package dev.corrosion.memory;

import org.jspecify.annotations.NullMarked;
