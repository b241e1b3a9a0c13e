package dev.corrosion.store.sqlite.rewrite;

import static dev.corrosion.store.sqlite.rewrite.EditedSql.words;

import dev.corrosion.sql.SqlNames;
import dev.corrosion.sql.SqlToken;
import dev.corrosion.sql.TimeSql;
import dev.corrosion.sql.TimeType;
import dev.corrosion.store.sqlite.rewrite.TimeValues.Kind;
import dev.corrosion.store.sqlite.rewrite.TimeValues.Time;
import dev.corrosion.values.internal.TimeForms;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Lets comparisons with {@link TimeValues}, and those between columns of times, go by value, whatever forms their sides have. */
final class TimeComparisons {

    private static final Set<String> RANGES = words("< <= > >=");
    private static final Set<String> EQUALITIES = words("= == <> != IS");
    private static final Map<String, String> MIRRORED = Map.of("<", ">", "<=", ">=", ">", "<", ">=", "<=");

    /** Operators that would take an operand away from a comparison beside them. */
    private static final Set<String> OPERATORS = words("< <= > >= & | << >> ESCAPE");

    private static final Set<String> BEFORE = words("= == <> != IS LIKE GLOB MATCH REGEXP BETWEEN");

    /** Functions whose result may be the text of a time. */
    private static final Set<String> PASSING_ON = words("DATE MIN MAX COALESCE IFNULL LAG LEAD FIRST_VALUE LAST_VALUE");

    private static final Pattern PARAMETER = Pattern.compile("\\?\\d+|replace\\(\\?\\d+, 'Z', '\\+00:00'\\)");

    private record Side(int first, int last) {}

    private final EditedSql sql;
    private final Rewrite rewrite;
    private final TimeValues times;

    TimeComparisons(EditedSql sql, Rewrite rewrite, TimeValues times) {
        this.sql = sql;
        this.rewrite = rewrite;
        this.times = times;
    }

    /**
     * Looks at the operator between the last two operands of an expression.
     *
     * @param start first token of the expression
     * @param before the operand before these, which is the subject if they are the bounds of a BETWEEN
     */
    void read(Scope scope, int start, @Nullable Operand before, Operand leftOperand, Operand rightOperand) {
        Side left = side(leftOperand);
        Side right = side(rightOperand);
        String operator = sql.word(left.last() + 1);
        boolean between = before != null
                && operator.equals("AND")
                && sql.word(left.first() - 1).equals("BETWEEN");
        if (!(between || RANGES.contains(operator) || EQUALITIES.contains(operator))
                || OPERATORS.contains(sql.word())) {
            return;
        }
        Side subject = before != null && between ? side(before) : left;
        String previous = subject.first() > start ? sql.word(subject.first() - 1) : "";
        if (OPERATORS.contains(previous) || BEFORE.contains(previous) || right.first() != rightOperand.first()) {
            return;
        }
        String text = null;
        if (between) {
            String low = compare(scope, subject, ">=", left);
            String high = compare(scope, subject, "<=", right);
            if (low != null || high != null) {
                text = (sql.word(subject.last() + 1).equals("NOT") ? "NOT (" : "(")
                        + (low == null ? text(subject) + " >= " + text(left) : low) + " AND "
                        + (high == null ? text(subject) + " <= " + text(right) : high) + ")";
            }
        } else if (operator.equals("IS")) {
            boolean negated = sql.word(left.last() + 2).equals("NOT")
                    != sql.word(right.first() - 1).equals("FROM");
            String equal = sql.word(right.first()).equals("NULL") ? null : compare(scope, left, "=", right);
            text = equal == null ? null : (negated ? "NOT " : "") + "(" + isSame(left, right, equal) + ")";
        } else if (right.first() == left.last() + 2) {
            text = compare(scope, left, operator, right);
        }
        if (text != null) {
            sql.replace(subject.first(), right.last(), "(" + text + ")");
        }
    }

    private String isSame(Side left, Side right, String equal) {
        return "(" + equal + ") AND " + text(left) + " NOTNULL AND " + text(right) + " NOTNULL OR " + text(left)
                + " ISNULL AND " + text(right) + " ISNULL";
    }

    /** The reader takes a NOT for a part of the operand that follows it. */
    private Side side(Operand operand) {
        int first = operand.first();
        while (sql.word(first).equals("NOT")) {
            first++;
        }
        return new Side(first, operand.last());
    }

    /** Returns null if SQLite's comparison is right. */
    private @Nullable String compare(Scope scope, Side left, String operator, Side right) {
        String mark = sql.token(Math.max(right.first(), right.last() - 1)).text();
        if (mark.equals(TimeSql.BOUND) || mark.equals(TimeSql.BOUND_WITHOUT_OFFSETS)) {
            return ranges(scope, left).marked(operator, right.first(), right.last());
        }
        int leftRank = rank(left);
        int rightRank = rank(right);
        if (mark.equals(TimeSql.DAY)) {
            return null;
        }
        if (leftRank == 0 && rightRank == 0) {
            if (times.isDate(left.first(), left.last())) {
                return withDate(scope, right, MIRRORED.getOrDefault(operator, operator), left);
            }
            return times.isDate(right.first(), right.last())
                    ? withDate(scope, left, operator, right)
                    : ofColumns(scope, left, operator, right);
        }
        return leftRank > rightRank
                ? withTime(scope, right, MIRRORED.getOrDefault(operator, operator), left)
                : withTime(scope, left, operator, right);
    }

    private TimeRanges ranges(Scope scope, Side side) {
        return new TimeRanges(sql, rewrite, scope, side.first(), side.last());
    }

    /** Of two times, the one whose kind is known decides. */
    private int rank(Side side) {
        int rank = 0;
        for (Time time : times.of(side.first(), side.last())) {
            rank = Math.max(rank, time.kind() == Kind.SQLITE || time.kind() == Kind.CALCULATED ? 2 : 1);
        }
        return rank;
    }

    /** Beside a column of dates with times, a date is its midnight in the zone of this process. */
    private @Nullable String withDate(Scope scope, Side other, String operator, Side side) {
        if (sql.word(side.first()).equals("CURRENT_DATE")
                && sql.word(other.first()).equals("DATE")
                && sql.word(other.first() + 1).equals("(")) {
            return withToday(scope, other, operator, text(side));
        }
        TableColumnName column = TableColumnName.at(sql, rewrite, scope, other.first(), other.last());
        if (column == null || column.column().type().kind() != ValueType.Kind.OTHER) {
            return null;
        }
        String compared = text(other);
        String date = text(side);
        String is = " " + operator + " ";
        String distant = TimeSql.isOldDistant(compared);
        if (column.column().type().time() != TimeType.TIMESTAMP) {
            return switch (operator) {
                case ">", ">=" -> ranges(scope, other).exactlyFrom(operator, date);
                case "<", "<=" -> compared + is + date + " AND NOT (" + distant + ")";
                default -> null;
            };
        }
        String minute = "substr(" + TimeRoutines.ZONED + "(" + date + "), 1, 16)";
        // Only the texts between the local midnight and its instant need a closer look.
        String low = "min(" + date + ", " + minute + ")";
        String high = "max(" + date + " || 'T00:00', " + minute + ") || 'a'";
        String exact = "iif(" + TimeSql.isLocal(compared) + ", " + TimeSql.local(compared) + is + TimeRoutines.LOCAL
                + "(" + date + "), " + TimeSql.instant(compared) + is + TimeRoutines.ZONED + "(" + date + "))";
        return switch (operator) {
            case ">", ">=" ->
                ranges(scope, other).from(low) + " AND (" + compared + " > " + high + " OR " + exact + ")";
            case "<", "<=" ->
                compared + " < " + high + " AND (" + compared + " < " + low + " AND NOT (" + distant + ") OR " + exact
                        + ")";
            case "=", "==" -> compared + " BETWEEN " + low + " AND " + high + " AND " + exact;
            default -> exact;
        };
    }

    /** SQLite's {@code date} gives the day of an instant in UTC, so both sides are brought into one zone. */
    private @Nullable String withToday(Scope scope, Side call, String operator, String today) {
        String written = text(call);
        String is = " " + operator + " ";
        if (TableColumnName.at(sql, rewrite, scope, call.first() + 2, call.last() - 1) == null) {
            sql.dependsOnTexts = true;
            return SqlNames.lower(written).contains("'localtime'") ? null : written + is + "CURRENT_DATE";
        }
        // The call may have an index.
        String from = operator.matches("[>=]=?") ? written + " >= date(" + today + ", '-1 day') AND " : "";
        String to = operator.matches("[<=]=?") ? written + " <= date(" + today + ", '+1 day') AND " : "";
        String column = sql.text(call.first() + 2, call.last() - 1);
        return from + to + "date(" + TimeRoutines.LOCAL + "(" + TimeRoutines.ZONED + "(" + column + ")))" + is + today;
    }

    private @Nullable String withTime(Scope scope, Side other, String operator, Side side) {
        Time only = times.only(side.first(), side.last());
        Time otherTime = times.only(other.first(), other.last());
        SqlToken single = other.first() == other.last() ? sql.token(other.first()) : null;
        boolean literal = single != null && single.kind() == SqlToken.Kind.LITERAL;
        sql.dependsOnTexts |= literal;
        if ((only != null && otherTime != null && only.kind() == Kind.SQLITE && otherTime.kind() == Kind.SQLITE)
                || (single != null && literal && TimeForms.parse(SqlNames.textOf(single.text())) == null)) {
            return null;
        }
        String value = times.text(side.first(), side.last(), Time::value);
        String compared = times.text(other.first(), other.last(), Time::value);
        String is = " " + operator + " ";
        TableColumnName column = TableColumnName.at(sql, rewrite, scope, other.first(), other.last());
        boolean ranged = column != null
                && column.mayHaveIndex(rewrite)
                && !column.column().type().equals(ValueType.INTEGER);
        TimeRanges ranges = ranges(scope, other);
        if (rank(side) == 1) {
            return ofAnyKind(compared, operator, value, only != null, ranged ? ranges : null);
        }
        String written = text(side);
        if (only != null
                && only.kind() == Kind.SQLITE
                && !value.contains("'subsec")
                && single != null
                && (literal || single.kind() == SqlToken.Kind.PARAMETER)) {
            // The call may have an index, so the constant takes its form.
            String instant = TimeRoutines.INSTANT + "(" + compared + ")";
            return "coalesce(datetime(substr(" + instant + ", 1, 19)) || rtrim(substr(" + instant + ", 20, 10), '.0'), "
                    + compared + ")" + is + written;
        }
        // SQLite's functions take a time without a zone for UTC.
        boolean ofSqlite = times.of(side.first(), side.last()).stream().anyMatch(time -> time.kind() == Kind.SQLITE);
        String instant = (ofSqlite ? TimeRoutines.INSTANT : TimeRoutines.ZONED) + "(" + value + ")";
        String local = TimeRoutines.LOCAL + "(" + value + ")";
        if (has(side, "SELECT") && !has(side, "OVER")) {
            // SQLite calls a function of a subquery for each row, but runs a subquery only once.
            instant = "(SELECT " + instant + ")";
            local = "(SELECT " + local + ")";
        }
        String both = "(" + instant + ", " + local + ")";
        String exact = ofDateTimes(compared, is, instant, local);
        if (!ranged) {
            return exact;
        }
        // The local time is within the reach of offsets too.
        String withOffsets = only != null && times.isLikeInstant(only) ? null : instant;
        String start = ranges.start(new TimeRanges.Bound("min" + both, withOffsets, isConstant(side)));
        String end = ranges.end(new TimeRanges.Bound("max" + both, withOffsets, isConstant(side)));
        return TimeSql.within(compared, operator, instant, instant, start, end, exact);
    }

    private boolean has(Side side, String word) {
        return IntStream.rangeClosed(side.first(), side.last())
                .anyMatch(i -> sql.word(i).equals(word));
    }

    private boolean isConstant(Side side) {
        return IntStream.rangeClosed(side.first(), side.last())
                .noneMatch(i -> sql.token(i).kind() == SqlToken.Kind.QUOTED
                        || (sql.token(i).kind() == SqlToken.Kind.WORD
                                && !sql.word(i).equals("CURRENT_TIMESTAMP")
                                && !sql.word(i + 1).equals("(")));
    }

    /** A row without a zone is a local time, unless it has the space with which SQLite writes UTC. */
    private static String ofDateTimes(String other, String is, String instant, String local) {
        // Most rows are sortable instants, and the first test is the cheapest.
        return "CASE WHEN " + TimeSql.isSortableInstant(other) + " THEN " + other + is + instant + " WHEN "
                + TimeSql.isLocalWithoutSpace(other) + " THEN " + TimeSql.local(other) + is + local + " ELSE "
                + TimeSql.instant(other) + is + instant + " END";
    }

    private static String ofAnyKind(
            String other, String operator, String value, boolean alone, @Nullable TimeRanges ranges) {
        Object time = alone && value.matches("'[^']*'") ? TimeForms.parse(SqlNames.textOf(value)) : null;
        if (time != null) {
            return TimeSql.compare(other, operator, time, form -> SqlNames.literal(form.apply(time)));
        }
        if (alone && operator.startsWith("=") && PARAMETER.matcher(value).matches()) {
            return other + " IN " + TimeWrites.forms(value);
        }
        String is = " " + operator + " ";
        String hasDate = "substr(" + value + ", 5, 1) = '-'";
        String day = "coalesce(date(iif(" + hasDate + ", substr(" + value + ", 1, 10), NULL), ";
        String from =
                ranges != null && operator.matches("[>=]=?") ? ranges.from(day + "'-2 days'), '')") + " AND " : "";
        String to = ranges != null && operator.matches("[<=]=?") ? other + " < " + day + "'+3 days'), 'z') AND " : "";
        return from + to + "iif(" + hasDate + ", "
                + ofDateTimes(other, is, TimeRoutines.ZONED + "(" + value + ")", TimeRoutines.LOCAL + "(" + value + ")")
                + ", " + TimeRoutines.SORTABLE + "(" + other + ")" + is + TimeRoutines.SORTABLE + "(" + value + "))";
    }

    /** Between two tables, an index is kept: a key is looked for in both forms, and other indexed columns compare their texts. */
    private @Nullable String ofColumns(Scope scope, Side left, String operator, Side right) {
        if (isOfJson(left) != isOfJson(right)) {
            return isOfJson(left)
                    ? withJson(scope, right, MIRRORED.getOrDefault(operator, operator), left)
                    : withJson(scope, left, operator, right);
        }
        TableColumnName second = TableColumnName.at(sql, rewrite, scope, right.first(), right.last());
        TableColumnName first = second == null || !second.isTime()
                ? null
                : TableColumnName.at(sql, rewrite, scope, left.first(), left.last());
        if (first == null || second == null || !first.isTime()) {
            return null;
        }
        String one = text(left);
        String other = text(right);
        boolean withoutIndex =
                RANGES.contains(operator) && !first.mayHaveIndex(rewrite) && !second.mayHaveIndex(rewrite);
        if (withoutIndex || first.source().name().equals(second.source().name())) {
            String is = " " + operator + " ";
            // Most rows have the same form in both, and without an offset.
            return "iif(length(" + one + ") = length(" + other + ") AND substr(" + one + ", -1) = substr(" + other
                    + ", -1) AND substr(" + one + ", -1) = 'Z' AND min(" + one + ", " + other + ") >= '-' OR " + one
                    + " < '', " + one + is + other + ", "
                    + "iif(" + TimeSql.isLocal(one) + " AND " + TimeSql.isLocal(other) + ", " + TimeSql.local(one) + is
                    + TimeSql.local(other) + ", "
                    + TimeRoutines.ZONED + "(" + one + ")" + is + TimeRoutines.ZONED + "(" + other + ")))";
        }
        return operator.startsWith("=") && (first.isKey(rewrite) || second.isKey(rewrite))
                ? one + " IN " + TimeWrites.bothForms(other) + " AND " + other + " IN " + TimeWrites.bothForms(one)
                : null;
    }

    /** Returns whether an operand is {@code doc ->> 'path'} or {@code json_extract(doc, 'path')}. */
    private boolean isOfJson(Side side) {
        int length = side.last() - side.first();
        return sql.word(side.first()).equals("JSON_EXTRACT")
                ? (length == 5 || length == 7) && sql.word(side.last()).equals(")")
                : length >= 2 && sql.word(side.last() - 1).equals("->>");
    }

    /** A document has its times as Jackson has written them. Between two tables, only a column of a type for times is affected. */
    private @Nullable String withJson(Scope scope, Side other, String operator, Side json) {
        TableColumnName column = TableColumnName.at(sql, rewrite, scope, other.first(), other.last());
        if (column == null || column.column().type().kind() != ValueType.Kind.OTHER) {
            return null;
        }
        int name = json.first() + (sql.word(json.first()).equals("JSON_EXTRACT") ? 2 : 0);
        TableColumnName document = TableColumnName.at(
                sql, rewrite, scope, name, name + (sql.word(name + 1).equals(".") ? 2 : 0));
        String compared = text(other);
        String value = text(json);
        String is = " " + operator + " ";
        String sortable = TimeRoutines.SORTABLE + "(" + value + ")";
        if (document != null && document.source().name().equals(column.source().name())) {
            return "iif(" + compared + " GLOB '[0-9P][0-9T-]*[:S]*', " + TimeRoutines.SORTABLE + "(" + compared + ")"
                    + is + sortable + ", " + compared + is + value + ")";
        }
        return operator.startsWith("=") && column.isTime() ? compared + " IN (" + value + ", " + sortable + ")" : null;
    }

    /** Refuses a sum or difference with the text of a time, for which SQLite would take its year. Milliseconds stay numbers. */
    void added(Scope scope, Operand value) {
        TableColumnName column = TableColumnName.at(sql, rewrite, scope, value.first(), value.last());
        boolean passedOn = value.type().equals(ValueType.OTHER)
                && ((column != null && column.table() == null)
                        || (sql.word(value.first() + 1).equals("(") && PASSING_ON.contains(sql.word(value.first())))
                        || sql.word(value.first() + 1).equals("SELECT"));
        if (value.type().time() != null || passedOn || times.only(value.first(), value.last()) != null) {
            sql.replace(value.first(), value.last(), TimeRoutines.NUMBER + "(" + value.number(sql) + ")");
        }
    }

    private String text(Side side) {
        return sql.text(side.first(), side.last());
    }
}
