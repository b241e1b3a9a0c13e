/** Many users with a live query each, on one node and through WebFlux. */
@NullMarked
package dev.corrosion.benchmarks.users;

import org.jspecify.annotations.NullMarked;
