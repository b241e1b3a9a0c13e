/** Measures an agent with many clients. */
@NullMarked
package dev.corrosion.benchmarks.clients;

import org.jspecify.annotations.NullMarked;
