/**
 * Test support for applications: {@link dev.corrosion.test.TestCluster}, a cluster of real nodes in one process with
 * simulated network faults.
 */
@NullMarked
package dev.corrosion.test;

import org.jspecify.annotations.NullMarked;
