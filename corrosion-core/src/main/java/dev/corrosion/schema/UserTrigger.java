package dev.corrosion.schema;

import static dev.corrosion.sql.SqlNames.quote;

import dev.corrosion.sql.Nesting;
import dev.corrosion.sql.SqlToken;
import dev.corrosion.sql.SqlTokenizer;
import dev.corrosion.sql.TableColumn;
import dev.corrosion.store.sqlite.UserSql;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;

/**
 * Parsed CREATE TRIGGER statement.
 *
 * @param sql statement as SQLite stores it, without IF NOT EXISTS and a database name
 * @param tokens its tokens
 * @param event index of INSERT, UPDATE or DELETE
 * @param on index of ON
 */
record UserTrigger(String sql, List<SqlToken> tokens, int event, int on) {

    /** Function that is true for a local write, and false during a merge or an exact copy. The writer connection provides it. */
    static final String LOCAL = "__corrosion_recording()";

    private static final List<String> EVENTS = List.of("INSERT", "UPDATE", "DELETE");

    /** @param sql statement that SQLite has accepted */
    static UserTrigger of(String sql) {
        List<SqlToken> tokens = SqlTokenizer.tokenizeStored(sql);
        int event = 3; // behind CREATE TRIGGER name
        while (EVENTS.stream().noneMatch(tokens.get(event)::is)) {
            event++;
        }
        return new UserTrigger(sql, tokens, event, Nesting.find(tokens, event, "ON"));
    }

    /**
     * Returns the trigger for a replicated table, which fires for local writes only. Its writes belong to the local
     * transaction and are replicated with it; if it fired again during the merge, every node would add its own changes.
     */
    String localOnly() {
        int begin = begin();
        int when = Nesting.find(tokens.subList(0, begin), on, "WHEN");
        String head = sql.substring(0, tokens.get(when - 1).end());
        String body = sql.substring(tokens.get(begin).start());
        if (when == begin) {
            return head + " WHEN " + LOCAL + " " + body;
        }
        String condition = SqlToken.span(sql, tokens.subList(when + 1, begin));
        return head + " WHEN " + LOCAL + " AND (" + condition + ") " + body;
    }

    /**
     * Returns the trigger with its condition and statements as {@link UserSql} rewrites them and gives them ids, since SQLite runs
     * them by itself.
     *
     * @param schema a connection that has all tables and views
     */
    String rewritten(Connection schema) throws SQLException {
        String table = tokens.get(tokens.get(on + 2).is(".") ? on + 3 : on + 1).name();
        int begin = begin();
        int when = Nesting.find(tokens.subList(0, begin), on, "WHEN");
        StringBuilder head = new StringBuilder(sql.substring(0, tokens.get(when).end()));
        boolean changed = false;
        if (when < begin) {
            String select = "SELECT 1 WHERE ";
            String condition = select + SqlToken.span(sql, tokens.subList(when + 1, begin));
            String rewritten = UserSql.inTrigger(schema, condition, table);
            changed = !rewritten.equals(condition);
            head.append(' ').append(rewritten.substring(select.length())).append(" BEGIN");
        }
        StringBuilder body = new StringBuilder();
        for (int first = begin + 1, i = first; i < tokens.size(); i++) {
            if (tokens.get(i).kind() == SqlToken.Kind.SEMICOLON) {
                String statement = SqlToken.span(sql, tokens.subList(first, i));
                String rewritten = UserSql.ids(schema).complete(UserSql.inTrigger(schema, statement, table));
                changed |= !rewritten.equals(statement);
                body.append(rewritten).append("; ");
                first = i + 1;
            }
        }
        return changed ? head + " " + body + "END" : sql;
    }

    /** Returns the trigger as it was declared, if this is a result of {@link #localOnly}. */
    String asDeclared() {
        String head = sql.substring(0, tokens.get(begin()).start());
        String body = sql.substring(head.length());
        String guard = " WHEN " + LOCAL + " ";
        int at = head.indexOf(guard);
        if (at < 0) {
            return sql;
        }
        String rest = head.substring(at + guard.length());
        String condition = rest.isEmpty() ? "" : " WHEN " + rest.substring("AND (".length(), rest.lastIndexOf(')'));
        return head.substring(0, at) + condition + " " + body;
    }

    /** Returns the index of BEGIN, which may also be the name of the table, after ON, or of a column, after a dot. */
    private int begin() {
        int begin = Nesting.find(
                tokens,
                on + 2,
                i -> tokens.get(i).is("BEGIN") && !tokens.get(i - 1).is("."));
        if (begin == tokens.size()) {
            throw new IllegalStateException("a trigger without BEGIN: " + sql);
        }
        return begin;
    }

    /** Returns a statement that makes SQLite compile the trigger without executing anything. */
    String firing(TableColumns columns) {
        String table = quote(tokens.get(on + 1).name());
        if (tokens.get(event).is("INSERT")) {
            return "EXPLAIN INSERT INTO " + table + " DEFAULT VALUES";
        }
        if (tokens.get(event).is("DELETE")) {
            return "EXPLAIN DELETE FROM " + table;
        }
        String column = tokens.get(event + 1).is("OF")
                ? tokens.get(event + 2).name()
                : columns.columns().stream()
                        .filter(one -> !one.generated())
                        .map(TableColumn::name)
                        .findFirst()
                        .orElseThrow();
        return "EXPLAIN UPDATE " + table + " SET " + quote(column) + " = NULL";
    }
}
