package dev.corrosion.query.plan;

import dev.corrosion.CorrosionException;
import dev.corrosion.sql.MultipleStatementsException;
import dev.corrosion.sql.PlainSql;
import dev.corrosion.sql.SingleStatement;
import dev.corrosion.sql.SqlToken;
import dev.corrosion.sql.StatementRules;
import dev.corrosion.store.sqlite.SqlErrors;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Refuses what is not exactly one query that SQLite accepts, and says where. */
final class SqlCheck {

    private static final Set<String> QUERIES = Set.of("SELECT", "VALUES", "WITH");
    private static final Pattern NEAR = Pattern.compile("near \"(.*)\": syntax error", Pattern.DOTALL);
    private static final Pattern UNRECOGNIZED = Pattern.compile("unrecognized token: \"(.*)\"", Pattern.DOTALL);
    private static final Pattern NAME =
            Pattern.compile("(?:.*(?:: |function |table |column ))?\"?([^\" ]+?)\"?(?:\\(.*\\))?");

    private final Connection connection;
    private final String sql;

    SqlCheck(Connection connection, String sql) {
        this.connection = connection;
        this.sql = sql;
    }

    /**
     * Compiles the query.
     *
     * @throws CorrosionException if it is refused
     */
    Program compile() {
        SingleStatement statement = single();
        List<SqlToken> tokens = statement.tokens();
        SqlToken verb = tokens.get(0);
        if (!QUERIES.contains(verb.text().toUpperCase(Locale.ROOT))) {
            throw refuse(verb.start(), verb.text() + " is not a query: only SELECT, VALUES and WITH ... SELECT are");
        }
        StatementRules.check(tokens);
        try {
            Program program = Program.of(connection, statement.text());
            if (program.writes()) {
                throw refuse(verb.start(), "it changes data, which a query that is followed cannot do");
            }
            return program;
        } catch (SQLException e) {
            throw refuse(offset(SqlErrors.reason(e), tokens), SqlErrors.reason(e));
        }
    }

    private SingleStatement single() {
        try {
            return SingleStatement.parse(sql);
        } catch (MultipleStatementsException e) {
            throw refuse(e.offset(), "a second statement; a subscription has exactly one query");
        }
    }

    private CorrosionException refuse(int offset, String why) {
        return SqlPosition.refuse(sql, offset, why);
    }

    /** SQLite tells the place to C programs only; others find it by what the message names. */
    private int offset(String reason, List<SqlToken> tokens) {
        if (reason.contains("incomplete input")) {
            return sql.length();
        }
        Matcher near = NEAR.matcher(reason);
        if (near.matches()) {
            return syntaxError(near.group(1), reason, tokens);
        }
        Matcher unrecognized = UNRECOGNIZED.matcher(reason);
        if (unrecognized.matches()) {
            return Math.max(0, sql.indexOf(unrecognized.group(1)));
        }
        Matcher name = NAME.matcher(reason);
        return name.matches() ? Math.max(0, SqlPosition.ofName(sql, name.group(1))) : 0;
    }

    /** The first of the words that the message may mean up to which the text has the same error. */
    private int syntaxError(String word, String reason, List<SqlToken> tokens) {
        int last = 0;
        for (SqlToken token : tokens) {
            if (!token.text().equals(word)) {
                continue;
            }
            last = token.start();
            try {
                PlainSql.prepare(connection, sql.substring(0, token.end())).close();
            } catch (SQLException e) {
                if (SqlErrors.reason(e).equals(reason)) {
                    return token.start();
                }
            }
        }
        return last;
    }
}
