/**
 * Deterministic simulation of complete nodes, with virtual time and with a network and disks whose faults follow from a
 * seed. The nodes run production code, except for their threads, transport and database access.
 */
@NullMarked
package dev.corrosion.simulation;

import org.jspecify.annotations.NullMarked;
