/**
 * Analysis of a query: what it reads, and the plan by which its result is maintained.
 *
 * <p>SQLite's compiled program says what a query reads. The syntax tree only says how to maintain its result. A query with
 * unknown syntax runs again instead of being misread.
 */
@Internal
@NullMarked
package dev.corrosion.query.plan;

import dev.corrosion.Internal;
import org.jspecify.annotations.NullMarked;
