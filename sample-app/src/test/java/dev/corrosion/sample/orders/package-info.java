/** Tests of the orders service. */
@NullMarked
package dev.corrosion.sample.orders;

import org.jspecify.annotations.NullMarked;
