/** Load-balanced calls while an instance misbehaves. */
@NullMarked
package dev.corrosion.benchmarks.calls;

import org.jspecify.annotations.NullMarked;
