/** Tests that run in the simulator, with the scripts, workloads and oracles that belong to particular ones. */
@NullMarked
package dev.corrosion.simulation.scenarios;

import org.jspecify.annotations.NullMarked;
