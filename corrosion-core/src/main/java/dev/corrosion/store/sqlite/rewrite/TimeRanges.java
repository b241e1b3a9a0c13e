package dev.corrosion.store.sqlite.rewrite;

import static dev.corrosion.store.sqlite.rewrite.EditedSql.words;

import dev.corrosion.sql.SqlNames;
import dev.corrosion.sql.SqlToken;
import dev.corrosion.sql.TimeSql;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Replaces one {@link TimeSql#BOUND}, so that an index is read from the time on, and not for the days around it. The times that
 * SQLite has written with a space sort before all others of their day, so a probe of the index tells whether the day has any.
 */
final class TimeRanges {

    private static final Set<String> END = words("GROUP HAVING WINDOW ORDER LIMIT UNION INTERSECT EXCEPT ON RETURNING");
    private static final Set<String> EQUALS = words("= == IN");
    private static final Set<String> IN_CONSTANTS = words("( ) , TRUE FALSE");
    private static final Set<SqlToken.Kind> CONSTANTS =
            Set.of(SqlToken.Kind.PARAMETER, SqlToken.Kind.LITERAL, SqlToken.Kind.NUMBER);

    private final EditedSql sql;
    private final Rewrite rewrite;
    private final Scope scope;

    /** The conditions of the WHERE that give a column of the table constant values, and these columns. */
    private final List<String> conditions = new ArrayList<>();

    private final Set<String> fixed = new HashSet<>();

    TimeRanges(EditedSql sql, Rewrite rewrite, Scope scope) {
        this.sql = sql;
        this.rewrite = rewrite;
        this.scope = scope;
    }

    /** Returns a comparison, whose operands have these tokens, with a nearer bound; null if no index would gain. */
    @Nullable String narrowed(int first, int last, String operator, int boundFirst, int boundLast) {
        TableColumnName column = TableColumnName.at(sql, rewrite, scope, first, last);
        if (column == null) {
            return null;
        }
        // The time follows the call of date() and the text for its absence.
        String time = sql.text(closing(boundFirst + 3) + 4, boundLast - 3);
        String left = sql.text(first, last);
        String is = " " + operator + " ";
        String plain = column.mayHaveIndex(rewrite) ? left + is + narrowed(column, operator, time, true) : null;
        if (!isSortedWithoutZone(first, last)) {
            return plain;
        }
        String bound = new TimeRanges(sql, rewrite, scope).bound(column, true, operator, time, true);
        return withoutZone(left) + is + bound + (plain == null ? "" : " AND " + plain);
    }

    /** Only in this way do instants in several forms sort by value, so a poller may have an index on it. */
    private static String withoutZone(String column) {
        return "rtrim(" + column + ", 'Z')";
    }

    private boolean isSortedWithoutZone(int first, int last) {
        int at = last;
        while (at < sql.size() && !sql.word(at).equals("ORDER") && !sql.word(at).equals("SELECT")) {
            at = closing(at) + 1;
        }
        int end = at + 4 + last - first;
        return sql.word(at + 2).equals("RTRIM")
                && sql.word(end + 3).equals(")")
                && sql.original(at + 4, end).equalsIgnoreCase(sql.original(first, last))
                && sql.token(end + 2).text().equals("'Z'");
    }

    /**
     * Returns the bound of an index for a sortable time.
     *
     * @param constant whether the time has no names, which the probe would take for its own columns
     */
    String narrowed(TableColumnName column, String operator, String time, boolean constant) {
        return bound(column, false, operator, time, constant);
    }

    private String bound(TableColumnName column, boolean trimmed, String operator, String time, boolean constant) {
        if (operator.startsWith("<")) {
            return "substr(" + time + ", 1, " + "2000-01-01T00:00".length() + ") || 'a'";
        }
        String day = "substr(" + time + ", 1, " + "2000-01-01".length() + ")";
        String table = column.table();
        if (table == null
                || !constant
                || !canProbe(column, table, trimmed ? "" : column.column().name())) {
            return day;
        }
        String quoted = SqlNames.quote(column.column().name());
        String name = trimmed ? withoutZone(quoted) : quoted;
        conditions.add(name + " >= " + day + " AND " + name + " < " + day + " || 'T'");
        // Without its final zeros, the time is a start of each of its forms.
        return "iif(EXISTS (SELECT 1 FROM main." + SqlNames.quote(table) + " WHERE " + String.join(" AND ", conditions)
                + "), " + day + ", rtrim(" + time + ", '0.:Z'))";
    }

    private boolean canProbe(TableColumnName column, String table, String indexed) {
        if (scope.where >= 0) {
            collect(column, scope.where, sql.size());
        }
        return rewrite.schema().keys(table).indexes().stream().anyMatch(index -> {
            int position = index.columns().indexOf(indexed);
            return !index.partial()
                    && position >= 0
                    && fixed.containsAll(index.columns().subList(0, position));
        });
    }

    /** Reads the conditions that AND joins from a token on. */
    private void collect(TableColumnName column, int first, int limit) {
        List<Integer> ends = new ArrayList<>();
        int at = first;
        for (; at < limit && !END.contains(sql.word(at)) && !sql.word(at).equals(")"); at = closing(at) + 1) {
            if (sql.word(at).equals("OR")
                    || sql.word(at).equals("CASE")
                    || sql.word(at).equals("SELECT")) {
                return;
            }
            if (sql.word(at).equals("AND")) {
                ends.add(at);
            }
        }
        ends.add(Math.min(at, limit));
        int start = first;
        for (int end : ends) {
            if (sql.word(start).equals("(") && closing(start) == end - 1) {
                collect(column, start + 1, end - 1);
            } else if (end - start > 2) {
                equality(column, start, end - 1);
            }
            start = end + 1;
        }
    }

    private void equality(TableColumnName column, int first, int last) {
        int operator = first + (sql.word(first + 1).equals(".") ? 3 : 1);
        for (int i = operator + 1; i <= last; i++) {
            if (!CONSTANTS.contains(sql.token(i).kind()) && !IN_CONSTANTS.contains(sql.word(i))) {
                return;
            }
        }
        TableColumnName other = operator < last && EQUALS.contains(sql.word(operator))
                ? TableColumnName.at(sql, rewrite, scope, first, operator - 1)
                : null;
        if (other != null && other.source().name().equals(column.source().name())) {
            fixed.add(other.column().name());
            conditions.add(SqlNames.quote(other.column().name()) + " " + sql.text(operator, last));
        }
    }

    /** Returns the parenthesis that closes this token, or else the token. */
    private int closing(int token) {
        int at = token;
        for (int depth = sql.word(at).equals("(") ? 1 : 0; depth > 0 && at < sql.size(); ) {
            at++;
            depth += sql.word(at).equals("(") ? 1 : sql.word(at).equals(")") ? -1 : 0;
        }
        return at;
    }
}
