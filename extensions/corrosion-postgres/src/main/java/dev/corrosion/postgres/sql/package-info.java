/**
 * Translation of PostgreSQL's SQL to that of SQLite, in three stages. The parsers make a {@code Syntax} tree. The
 * {@code Analysis} resolves its names and types to a tree of {@code Query} and {@code Expr}, with the operators,
 * functions and casts of the table {@code Routines}, and refuses all others. The emitters write that tree for SQLite.
 *
 * <p>The same text can mean different things in the two dialects, because PostgreSQL types each expression and SQLite
 * types each value. Each conversion is therefore a node of the typed tree.
 *
 * <p>The translator refuses what it does not know. One table, {@code Routines} in the package {@code sql.routines},
 * lists the operators, functions and casts that agree with PostgreSQL. Everything else fails with a SQLSTATE instead of
 * returning a different result. Where SQLite calculates differently, the entry is written in Java, and {@code
 * SqlFunctions} registers it on the node's connections, behind the SQL function {@code postgres}. That function is not
 * meant for applications.
 *
 * <p>The result is a {@code Plan}. Besides the SQL, it names the tables that the statement reads and writes, which the
 * server checks against the client's token. Each session caches its recent statements for the present schema.
 *
 * <p>Queries of {@code pg_catalog} and {@code information_schema} pass through the same translator. They run in a
 * separate database in memory, which follows the node's schema and holds no rows of users.
 *
 * <p>When you add an entry to {@code Routines}, add it to {@code grammar.txt} too, from which {@code .ci/postgres}
 * generates the statements that it compares with PostgreSQL.
 */
@Internal
@NullMarked
package dev.corrosion.postgres.sql;

import dev.corrosion.Internal;
import org.jspecify.annotations.NullMarked;
