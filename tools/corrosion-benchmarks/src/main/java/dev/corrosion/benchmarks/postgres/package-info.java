/** Queries over PostgreSQL's protocol. */
@NullMarked
package dev.corrosion.benchmarks.postgres;

import org.jspecify.annotations.NullMarked;
