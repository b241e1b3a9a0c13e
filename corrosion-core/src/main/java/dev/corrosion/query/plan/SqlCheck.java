package dev.corrosion.query.plan;

import dev.corrosion.CorrosionException;
import dev.corrosion.sql.MultipleStatementsException;
import dev.corrosion.sql.PlainSql;
import dev.corrosion.sql.SingleStatement;
import dev.corrosion.sql.SqlNames;
import dev.corrosion.sql.SqlToken;
import dev.corrosion.sql.SqlTokenizer;
import dev.corrosion.sql.StatementRules;
import dev.corrosion.store.sqlite.SqlErrors;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Collections;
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

    private SqlCheck() {}

    /**
     * Compiles the query.
     *
     * @throws CorrosionException if it is refused
     */
    static Program compile(Connection connection, String sql) {
        SingleStatement statement = single(sql);
        List<SqlToken> tokens = statement.tokens();
        SqlToken verb = tokens.get(0);
        if (!QUERIES.contains(verb.text().toUpperCase(Locale.ROOT))) {
            throw refuse(
                    sql, verb.start(), verb.text() + " is not a query: only SELECT, VALUES and WITH ... SELECT are");
        }
        StatementRules.check(tokens);
        try {
            Program program = Program.of(connection, statement.text());
            if (program.writes()) {
                throw refuse(sql, verb.start(), "it changes data, which a query that is followed cannot do");
            }
            return program;
        } catch (SQLException e) {
            throw refuse(sql, offset(connection, sql, SqlErrors.reason(e), tokens), SqlErrors.reason(e));
        }
    }

    private static SingleStatement single(String sql) {
        try {
            return SingleStatement.parse(sql);
        } catch (MultipleStatementsException e) {
            throw refuse(sql, e.offset(), "a second statement; a subscription has exactly one query");
        }
    }

    /** Returns an error at an offset of the text. */
    static CorrosionException refuse(String sql, int offset, String why) {
        int lineStart = sql.lastIndexOf('\n', offset - 1) + 1;
        int column = 1 + sql.codePointCount(lineStart, offset);
        return new CorrosionException("line " + SqlTokenizer.line(sql, offset) + ", column " + column + ": " + why);
    }

    /** SQLite tells the place to C programs only; others find it by what the message names. */
    private static int offset(Connection connection, String sql, String reason, List<SqlToken> tokens) {
        if (reason.contains("incomplete input")) {
            return sql.length();
        }
        Matcher near = NEAR.matcher(reason);
        if (near.matches()) {
            return syntaxError(connection, sql, near.group(1), reason, tokens);
        }
        Matcher unrecognized = UNRECOGNIZED.matcher(reason);
        if (unrecognized.matches()) {
            return Math.max(0, sql.indexOf(unrecognized.group(1)));
        }
        Matcher name = NAME.matcher(reason);
        return name.matches() ? ofName(name.group(1), tokens) : 0;
    }

    /** Returns the offset of the first place with a name, which may be quoted there, and may have that of its table before it. */
    private static int ofName(String name, List<SqlToken> tokens) {
        List<String> words =
                tokens.stream().map(token -> SqlNames.lower(token.name())).toList();
        List<String> parts = List.of(SqlNames.lower(name).split("(?=\\.)|(?<=\\.)", -1));
        int whole = Collections.indexOfSubList(words, parts);
        int index = whole < 0 ? words.indexOf(parts.get(parts.size() - 1)) : whole;
        return index < 0 ? 0 : tokens.get(index).start();
    }

    /** The first of the words that the message may mean up to which the text has the same error. */
    private static int syntaxError(
            Connection connection, String sql, String word, String reason, List<SqlToken> tokens) {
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
