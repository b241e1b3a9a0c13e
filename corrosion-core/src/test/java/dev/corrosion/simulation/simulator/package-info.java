/** Machines, their network and disks, faults and load, in virtual time. {@code World} holds them together. */
@NullMarked
package dev.corrosion.simulation.simulator;

import org.jspecify.annotations.NullMarked;
