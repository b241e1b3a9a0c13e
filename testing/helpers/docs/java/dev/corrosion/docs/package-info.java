/** Checks of the manual, and pages of it that are generated. */
@NullMarked
package dev.corrosion.docs;

import org.jspecify.annotations.NullMarked;
