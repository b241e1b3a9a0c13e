package dev.corrosion.jdbc;

import dev.corrosion.sql.SqlNames;
import dev.corrosion.sql.syntax.Expr;
import dev.corrosion.sql.syntax.ParsedSql;
import dev.corrosion.sql.syntax.Select;
import dev.corrosion.sql.syntax.UnknownSyntaxException;
import dev.corrosion.store.sqlite.PreparedStatements;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Objects;

/**
 * The {@code last_insert_rowid()} of a JDBC connection in autocommit mode. SQLite's own would be that of a reader, or of whoever has used
 * the writer last.
 */
final class LastRowid {

    private static final String FUNCTION = "last_insert_rowid";

    private long rowid;

    /** Call it after an insert, while the connection still has the writer. */
    void note(Connection writer) throws SQLException {
        rowid = Objects.requireNonNull(PreparedStatements.idle(writer, false).number("SELECT " + FUNCTION + "()"));
    }

    /** Returns a statement with the number in place of each call. */
    JdbcSql fillIn(JdbcSql sql) {
        if (!SqlNames.lower(sql.text()).contains(FUNCTION)) {
            return sql;
        }
        try {
            ParsedSql parsed = ParsedSql.of(sql.text());
            List<Select.ResultColumn> columns = parsed.tree().all(Select.ResultColumn.class);
            StringBuilder text = new StringBuilder();
            int copied = 0;
            for (Expr.Call call : parsed.tree().all(Expr.Call.class)) {
                if (SqlNames.same(call.name(), FUNCTION) && call.arguments().isEmpty()) {
                    text.append(sql.text(), copied, call.span().start()).append("(" + rowid + " + 0)");
                    if (columns.stream().anyMatch(column -> column.span().equals(call.span()))) {
                        text.append(" AS ").append(SqlNames.quote(parsed.text(call)));
                    }
                    copied = call.span().end();
                }
            }
            return sql.withText(text + sql.text().substring(copied));
        } catch (UnknownSyntaxException e) {
            return sql; // SQLite says what is wrong with it
        }
    }
}
