/**
 * The syntax tree of SQLite's queries and writes. It knows no schema, and checks only what it needs to build the tree: SQLite decides
 * whether a statement is valid. Each node has its place in the text, so that users of the tree execute pieces of the original text.
 *
 * <p>Names in the tree have no quotes, and the case in which they were written.
 */
@Internal
@NullMarked
package dev.corrosion.sql.syntax;

import dev.corrosion.Internal;
import org.jspecify.annotations.NullMarked;
