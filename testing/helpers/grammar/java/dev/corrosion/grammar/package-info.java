/** Statements for the tests that compare the parser and the rewriting with SQLite. */
@NullMarked
package dev.corrosion.grammar;

import org.jspecify.annotations.NullMarked;
