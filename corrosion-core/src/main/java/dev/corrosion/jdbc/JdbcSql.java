package dev.corrosion.jdbc;

import dev.corrosion.CorrosionException;
import dev.corrosion.sql.CachedSql;
import dev.corrosion.sql.MultipleStatementsException;
import dev.corrosion.sql.Nesting;
import dev.corrosion.sql.SingleStatement;
import dev.corrosion.sql.SqlToken;
import dev.corrosion.sql.StatementRules;
import dev.corrosion.store.sqlite.PreparedStatements;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.sql.SQLSyntaxErrorException;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/**
 * Single SQL statement that is permitted on a shared connection.
 *
 * <p>Only statements known to be harmless are permitted: connections are reused, so a statement must not change their
 * settings or end the transaction of their borrower. A wrong classification as read or write is harmless, since readers
 * cannot write and the writer can read.
 *
 * @param text the statement without trailing semicolons and comments
 * @param writes whether it needs the writer
 * @param inserts whether it inserts rows that may have generated keys
 * @param keepable whether it is a query that may stay prepared
 */
record JdbcSql(String text, boolean writes, boolean inserts, boolean keepable) {

    private static final CachedSql.Reader<JdbcSql, SQLException> READER = text -> parseAnew(text.sql());

    private static final Set<String> READS = Set.of("SELECT", "VALUES", "EXPLAIN");
    private static final Set<String> WRITES = Set.of("INSERT", "REPLACE", "UPDATE", "DELETE");
    private static final Set<String> TRANSACTION =
            Set.of("BEGIN", "COMMIT", "END", "ROLLBACK", "SAVEPOINT", "RELEASE", "START");
    private static final Set<String> SCHEMA = Set.of("CREATE", "ALTER", "DROP", "TRUNCATE");

    /** Pragmas that only read information, also with an argument. */
    private static final Set<String> PRAGMAS_WITH_ARGUMENT = Set.of(
            "table_info",
            "table_xinfo",
            "table_list",
            "index_list",
            "index_info",
            "index_xinfo",
            "foreign_key_list",
            "foreign_key_check",
            "integrity_check",
            "quick_check");

    /** Pragmas that only read information if they have no argument. */
    private static final Set<String> PRAGMAS_WITHOUT_ARGUMENT = Set.of(
            "application_id",
            "busy_timeout",
            "cache_size",
            "collation_list",
            "compile_options",
            "data_version",
            "database_list",
            "encoding",
            "foreign_keys",
            "freelist_count",
            "function_list",
            "journal_mode",
            "max_page_count",
            "module_list",
            "page_count",
            "page_size",
            "pragma_list",
            "query_only",
            "schema_version",
            "synchronous",
            "user_version");

    /**
     * Parses a statement.
     *
     * @throws SQLException if it is not a single statement, or not permitted; the message names the alternative
     */
    static JdbcSql parse(String sql) throws SQLException {
        return CachedSql.of(sql).get(READER);
    }

    private static JdbcSql parseAnew(String sql) throws SQLException {
        SingleStatement statement = single(sql);
        List<SqlToken> tokens = statement.tokens();
        String verb = verb(tokens);
        String text = statement.text();
        if (WRITES.contains(verb)) {
            return new JdbcSql(text, true, verb.equals("INSERT") || verb.equals("REPLACE"), false);
        }
        if (READS.contains(verb) || (verb.equals("PRAGMA") && reads(tokens))) {
            return new JdbcSql(text, false, false, PreparedStatements.mayKeep(verb, text));
        }
        throw rejection(verb, sql);
    }

    /** Returns the same statement after its parameters were rewritten. */
    JdbcSql withText(String other) {
        return new JdbcSql(other, writes, inserts, keepable && PreparedStatements.mayKeep("SELECT", other));
    }

    private static SingleStatement single(String sql) throws SQLException {
        try {
            SingleStatement statement = SingleStatement.parse(sql);
            StatementRules.check(statement.tokens());
            return statement;
        } catch (MultipleStatementsException e) {
            throw unsupported(
                    "the string contains more than one SQL statement; run them one by one or as a batch: " + sql);
        } catch (CorrosionException e) {
            throw new SQLSyntaxErrorException(e.getMessage() + (sql.isBlank() ? "" : ": " + sql), "42000", e);
        }
    }

    /** Returns the first keyword, or, after a WITH clause, the keyword that follows its last parenthesis. */
    private static String verb(List<SqlToken> tokens) {
        if (!tokens.get(0).is("WITH")) {
            return upper(tokens.get(0));
        }
        int verb = Nesting.find(
                tokens,
                1,
                i -> tokens.get(i - 1).is(")")
                        && !tokens.get(i).is("AS")
                        && !tokens.get(i).is(","));
        return verb < tokens.size() ? upper(tokens.get(verb)) : "WITH";
    }

    private static String upper(SqlToken token) {
        return token.text().toUpperCase(Locale.ROOT);
    }

    private static boolean reads(List<SqlToken> tokens) {
        int name = tokens.size() > 2 && tokens.get(2).is(".") ? 3 : 1;
        if (name >= tokens.size()) {
            return false;
        }
        String pragma = tokens.get(name).name().toLowerCase(Locale.ROOT);
        return PRAGMAS_WITH_ARGUMENT.contains(pragma)
                || (tokens.size() == name + 1 && PRAGMAS_WITHOUT_ARGUMENT.contains(pragma));
    }

    private static SQLException rejection(String verb, String sql) {
        if (TRANSACTION.contains(verb)) {
            return unsupported(verb + " is not permitted as SQL: use Connection.setAutoCommit(false), commit(),"
                    + " rollback() and setSavepoint(), or the transactions of your framework");
        }
        if (SCHEMA.contains(verb)) {
            return unsupported(verb + " is not permitted: a table created here would not exist on the other nodes, and"
                    + " a temporary table would remain on a shared connection. Define tables in the schema files of"
                    + " the node, and disable other ways to create them, such as spring.jpa.hibernate.ddl-auto or"
                    + " spring.sql.init: " + sql);
        }
        if (verb.equals("PRAGMA")) {
            return unsupported("this PRAGMA is not permitted, since the connection is shared and configured by the"
                    + " node; only pragmas that read information are: " + sql);
        }
        return unsupported(
                verb + " is not permitted: use SELECT, VALUES, EXPLAIN, INSERT, REPLACE, UPDATE, DELETE or a PRAGMA"
                        + " that reads information: " + sql);
    }

    private static SQLException unsupported(String message) {
        return new SQLFeatureNotSupportedException(message, "0A000");
    }
}
