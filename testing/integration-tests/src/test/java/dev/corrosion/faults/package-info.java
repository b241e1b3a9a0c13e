@NullMarked
package dev.corrosion.faults;

import org.jspecify.annotations.NullMarked;
