/** The files that releases have written, for the tests that open them. */
@NullMarked
package dev.corrosion.stored;

import org.jspecify.annotations.NullMarked;
