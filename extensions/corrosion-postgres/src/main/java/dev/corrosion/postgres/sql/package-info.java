/**
 * Translation of PostgreSQL's SQL to that of SQLite, in three stages. The parsers make a {@code Syntax} tree. The
 * {@code Analysis} resolves its names and types to a tree of {@code Query} and {@code Expr}, with the operators,
 * functions and casts of the table {@code Routines}, and refuses all others. The emitters write that tree for SQLite.
 */
@Internal
@NullMarked
package dev.corrosion.postgres.sql;

import dev.corrosion.Internal;
import org.jspecify.annotations.NullMarked;
