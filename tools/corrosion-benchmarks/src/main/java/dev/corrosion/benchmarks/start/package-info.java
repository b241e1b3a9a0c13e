/** What a starter for discovery adds to an application. */
@NullMarked
package dev.corrosion.benchmarks.start;

import org.jspecify.annotations.NullMarked;
