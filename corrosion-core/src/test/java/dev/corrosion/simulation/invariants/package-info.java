/** Checks and measurements that scenarios share: invariants after each event, and validations once the nodes agree. */
@NullMarked
package dev.corrosion.simulation.invariants;

import org.jspecify.annotations.NullMarked;
