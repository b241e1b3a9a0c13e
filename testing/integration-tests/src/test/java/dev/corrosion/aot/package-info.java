/** Applications that are processed ahead of time, with all modules on the class path. */
@NullMarked
package dev.corrosion.aot;

import org.jspecify.annotations.NullMarked;
