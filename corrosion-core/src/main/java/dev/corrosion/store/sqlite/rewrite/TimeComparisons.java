package dev.corrosion.store.sqlite.rewrite;

import dev.corrosion.sql.SqlNames;
import dev.corrosion.sql.TimeSql;
import dev.corrosion.sql.TimeType;
import dev.corrosion.sql.syntax.Expr;
import dev.corrosion.sql.syntax.From;
import dev.corrosion.sql.syntax.Node;
import dev.corrosion.sql.syntax.Operator;
import dev.corrosion.sql.syntax.Select;
import dev.corrosion.sql.syntax.Span;
import dev.corrosion.store.sqlite.rewrite.TimeValues.Kind;
import dev.corrosion.store.sqlite.rewrite.TimeValues.Time;
import dev.corrosion.store.sqlite.rewrite.TypedSql.Reference;
import dev.corrosion.values.internal.TimeForms;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Lets comparisons with {@link TimeValues}, and those between columns of times, go by value, whatever forms their sides have. */
final class TimeComparisons {

    private final TypedSql sql;
    private final Edits edits;
    private final TimeValues times;
    private final CalculatedTexts calculatedTexts;

    /** The operands that the replacement of the present node has repeated. */
    private final List<Expr> repeated = new ArrayList<>();

    TimeComparisons(TypedSql sql, Edits edits, TimeValues times) {
        this.sql = sql;
        this.edits = edits;
        this.times = times;
        this.calculatedTexts = new CalculatedTexts(sql, times);
    }

    void visit(Node node) {
        repeated.clear();
        String text = null;
        if (node instanceof Expr.Binary binary && binary.operator().isComparison()) {
            text = ofRows(binary.left().row(), binary.operator(), binary.right().row());
        } else if (node instanceof Expr.Between between) {
            text = between(between);
        } else if (node instanceof Expr.In in) {
            text = in(in);
        } else if (node instanceof Expr.Case choice && choice.subject() != null) {
            text = searched(choice, choice.subject());
        }
        if (text != null) {
            edits.replace(node, "(" + (repeated.stream().allMatch(edits::isRepeatable) ? text : once(node)) + ")");
        }
    }

    /** Compares in Java, without an index. */
    private String once(Node comparison) {
        Map<Span, String> parts = new HashMap<>();
        List<Expr> operands = comparison instanceof Expr.Between between
                        && between.value().row().size() == 1
                ? List.of(between.value(), between.low(), between.high())
                : repeated;
        operands.forEach(operand -> parts.put(operand.span(), zoned(operand)));
        return edits.text(comparison, parts);
    }

    private String zoned(Expr operand) {
        boolean isText = sql.type(operand).time() == null
                && sql.column(operand) == null
                && times.of(operand).isEmpty();
        String value = times.value(operand);
        return TimeRoutines.ZONED + "(" + (isText ? TimeRoutines.OF_TEXT + "(" + value + ")" : value) + ")";
    }

    private @Nullable String between(Expr.Between between) {
        List<Expr> value = between.value().row();
        String low = ofRows(value, Operator.GREATER_OR_EQUAL, between.low().row());
        String high = ofRows(value, Operator.LESS_OR_EQUAL, between.high().row());
        return low == null && high == null
                ? null
                : (between.negated() ? "NOT (" : "(")
                        + (low == null ? plain(between.value(), Operator.GREATER_OR_EQUAL, between.low()) : low)
                        + " AND "
                        + (high == null ? plain(between.value(), Operator.LESS_OR_EQUAL, between.high()) : high) + ")";
    }

    /** Takes a comparison of row values apart. Returns null if SQLite's comparison is right. */
    private @Nullable String ofRows(List<Expr> left, Operator operator, List<Expr> right) {
        if (left.size() != right.size() || left.isEmpty()) {
            return null;
        } else if (left.size() == 1) {
            return compare(left.get(0), operator, right.get(0));
        }
        int before = repeated.size();
        boolean isLess = operator == Operator.LESS || operator == Operator.LESS_OR_EQUAL;
        int last = left.size() - 1;
        String text = byValue(left.get(last), operator, right.get(last));
        for (int i = last - 1; i >= 0; i--) {
            text = operator.isRange()
                    ? byValue(left.get(i), isLess ? Operator.LESS_OR_EQUAL : Operator.GREATER_OR_EQUAL, right.get(i))
                            + " AND (" + byValue(left.get(i), isLess ? Operator.LESS : Operator.GREATER, right.get(i))
                            + " OR " + text + ")"
                    : byValue(left.get(i), operator, right.get(i))
                            + (operator == Operator.EQUAL || operator == Operator.IS ? " AND " : " OR ")
                            + text;
        }
        return repeated.size() == before ? null : "(" + text + ")";
    }

    private String byValue(Expr left, Operator operator, Expr right) {
        String text = compare(left, operator, right);
        return text == null ? plain(left, operator, right) : "(" + text + ")";
    }

    private String plain(Expr left, Operator operator, Expr right) {
        return edits.operand(left) + " " + operator.sql() + " " + edits.operand(right);
    }

    /** Turns {@code CASE x WHEN y} into {@code CASE WHEN x = y}. */
    private @Nullable String searched(Expr.Case choice, Expr subject) {
        Map<Span, String> parts = new HashMap<>(Map.of(subject.span(), ""));
        if (sql.type(subject).time() != null) {
            choice.branches()
                    .forEach(when ->
                            parts.put(when.condition().span(), byValue(subject, Operator.EQUAL, when.condition())));
        }
        // The branches may still be replaced, so the CASE as a whole is not.
        if (!repeated.stream().allMatch(edits::isRepeatable)) {
            edits.replace(subject, zoned(subject));
            choice.branches().forEach(when -> edits.replace(when.condition(), zoned(when.condition())));
        } else if (!repeated.isEmpty()) {
            parts.forEach(edits::replace);
        }
        return null;
    }

    private @Nullable String in(Expr.In in) {
        List<Expr> left = in.value().row();
        if (left.stream().allMatch(value -> sql.type(value).time() == null)) {
            return null;
        }
        List<Expr> items = in.members() instanceof Expr.Parentheses list ? list.items() : List.of();
        List<Column> selected = sql.columns(in.members());
        List<String> names =
                IntStream.range(0, left.size()).mapToObj(i -> "c" + i).toList();
        StringJoiner columns = new StringJoiner(", ");
        StringBuilder joins = new StringBuilder();
        Map<Span, String> parts = new HashMap<>();
        for (int i = 0; i < left.size(); i++) {
            int column = i;
            TimeType type = times.ofColumnOrCast(left.get(i));
            List<Expr> values = selected.size() == left.size()
                    ? selected.get(i).values()
                    : items.stream()
                            .map(Expr::row)
                            .filter(row -> row.size() == left.size())
                            .map(row -> row.get(column))
                            .toList();
            List<Time> calculated = items.isEmpty() || type == null
                    ? List.of()
                    : values.stream().flatMap(value -> times.of(value).stream()).toList();
            calculated.forEach(time -> parts.put(time.node().span(), time.stored()));
            for (Expr value : calculated.isEmpty() ? List.<Expr>of() : values) {
                Time only = times.only(value);
                if (only != null && only.kind() == Kind.WRITTEN) {
                    parts.put(only.node().span(), only.given()); // an old row may have its offset
                }
            }
            boolean hasTexts = type != null
                    && (!calculated.isEmpty()
                            || !times.texts(values, type, true).isEmpty());
            boolean hasTimes = hasTexts || hasElement(type, values);
            String forms = hasTexts ? TimeRoutines.FORMS + "(c" + i + ")" : CalculatedTexts.formsOfElement("c" + i);
            columns.add(hasTimes ? "f" + i + ".value" : names.get(i));
            joins.append(hasTimes ? " LEFT JOIN json_each(" + forms + ") f" + i : "");
        }
        if (joins.isEmpty() || in.members() instanceof From.Table) {
            return null;
        }
        String rows = items.isEmpty()
                ? edits.text(in.members())
                : items.stream()
                        .map(item -> row(item, parts, left.size() == 1))
                        .collect(Collectors.joining(", ", "VALUES ", ""));
        return times.value(in.value()) + (in.negated() ? " NOT IN (" : " IN (")
                + Names.renamed(rows, names, columns.toString()) + joins + ")";
    }

    private boolean hasElement(@Nullable TimeType type, List<Expr> values) {
        return type != null && type != TimeType.DATE && calculatedTexts.hasElement(values);
    }

    private String row(Expr item, Map<Span, String> replaced, boolean isSingle) {
        Map<Span, String> parts = new HashMap<>();
        for (Expr part : item.all(Expr.class)) {
            if (replaced.containsKey(part.span())) {
                parts.put(part.span(), replaced.get(part.span()));
            }
        }
        return isSingle ? "(" + edits.text(item, parts) + ")" : edits.text(item, parts);
    }

    private @Nullable String compare(Expr left, Operator operator, Expr right) {
        String mark = sql.mark(right);
        if (mark.equals(TimeSql.BOUND) || mark.equals(TimeSql.BOUND_WITHOUT_OFFSETS)) {
            return new TimeRanges(sql, edits, left).marked(operator, (Expr.Call) right);
        } else if (mark.equals(TimeSql.DAY) || isNoTime(right, left)) {
            return null;
        } else if (operator == Operator.IS || operator == Operator.IS_NOT) {
            String equal = compare(left, Operator.EQUAL, right);
            return equal == null
                    ? null
                    : (operator == Operator.IS ? "(" : "NOT (")
                            + isSame(edits.operand(left), edits.operand(right), equal) + ")";
        }
        String text = rank(left) > rank(right) ? null : withRight(left, operator, right);
        text = text != null || rank(right) > rank(left) ? text : withRight(right, operator.mirrored(), left);
        if (text != null) {
            repeated.addAll(List.of(left, right));
        }
        return text;
    }

    private boolean isNoTime(Expr value, Expr other) {
        String text = sql.type(other).time() == null ? null : sql.literal(value);
        return text == null
                ? value instanceof Expr.Literal none && none.kind() == Expr.Literal.Kind.NULL
                : TimeTexts.isSeparator(text);
    }

    private static String isSame(String left, String right, String equal) {
        return "(" + equal + ") AND " + left + " NOTNULL AND " + right + " NOTNULL OR " + left + " ISNULL AND " + right
                + " ISNULL";
    }

    /** Of two times, the one whose kind is known decides. A column decides what a text beside it means. */
    private int rank(Expr side) {
        if (sql.type(side).time() != null && times.only(side) == null) {
            return 0;
        }
        List<Time> all = times.of(side);
        return all.isEmpty()
                ? 0
                : all.stream()
                        .mapToInt(time -> time.kind() == Kind.SQLITE || time.kind() == Kind.CALCULATED ? 2 : 1)
                        .max()
                        .orElse(0);
    }

    /** Compares in the way that the right side asks for. Returns null if it asks for none. */
    private @Nullable String withRight(Expr left, Operator operator, Expr right) {
        TimeType type = times.of(left).isEmpty() ? times.ofColumn(left) : times.ofColumnOrCast(left);
        if (!times.of(right).isEmpty()
                && (rank(right) > 0 || sql.type(left).time() != null || sql.column(left) != null)) {
            String exact = withTime(left, operator, right);
            return exact == null || times.only(right) != null || !areOfOneRow(left, right)
                    ? exact
                    : unlessAlike(times.value(left), operator, times.value(right), exact);
        } else if (times.isDate(right)) {
            return withDate(left, operator, right);
        } else if (type == null) {
            return isOfJson(right) ? withJson(left, operator, right) : null;
        }
        // The texts in a choice have become times of its own column.
        boolean hasOwnType =
                times.ofColumn(right) == TimeType.TIMESTAMP && (type == TimeType.DATE || areOfOneRow(left, right));
        List<Time> texts =
                hasOwnType || calculatedTexts.isDay(left) ? List.of() : times.texts(List.of(right), type, true);
        if (!texts.isEmpty()) {
            return withText(left, operator, right, texts);
        } else if (!operator.isRange() && hasElement(type, List.of(right))) {
            return amongForms(left, operator, right, CalculatedTexts.formsOfElement("corrosion_text"));
        } else if (type == TimeType.TIMESTAMP && calculatedTexts.isDateTime(right)) {
            return withCalculatedText(left, operator, right);
        } else if (times.isStoredForm(right, operator) && sql.isMixed(sql.type(left))) {
            return times.sortKey(left) + " " + operator.sql() + " " + times.sortKey(right);
        }
        return isOfJson(right)
                ? withJson(left, operator, right)
                : sql.type(right).time() == null ? null : ofColumns(left, operator, right);
    }

    /** Spares most rows the calls of Java, which SQLite makes only once for a constant. */
    private static String unlessAlike(String one, Operator operator, String other, String exact) {
        String isLocal = " GLOB '????-??-??T??:??:??.???[0-9]????[0-9]'";
        return "CASE WHEN " + TimeSql.isSortableInstant(one) + " AND " + TimeSql.isSortableInstant(other) + " OR " + one
                + isLocal + " AND " + other + isLocal + " THEN " + one + " " + operator.sql() + " " + other + " ELSE "
                + exact + " END";
    }

    /** Beside a column of dates with times, a date is its midnight in the zone of this process. */
    private @Nullable String withDate(Expr other, Operator operator, Expr side) {
        String date = edits.text(side);
        if (TimeValues.isKeyword(side, "CURRENT_DATE")
                && other instanceof Expr.Call call
                && SqlNames.same(call.name(), "date")) {
            return withToday(call, operator, date);
        }
        ValueType type = sql.type(other);
        if (sql.column(other) == null
                ? times.ofColumnOrCast(other) != TimeType.TIMESTAMP
                : type.kind() != ValueType.Kind.OTHER) {
            return null;
        }
        String compared = edits.operand(other);
        String is = " " + operator.sql() + " ";
        String distant = TimeSql.isOldDistant(compared);
        TimeRanges ranges = new TimeRanges(sql, edits, other);
        if (type.time() != TimeType.TIMESTAMP) {
            return switch (operator) {
                case GREATER, GREATER_OR_EQUAL -> ranges.exactlyFrom(operator.sql(), date);
                case LESS, LESS_OR_EQUAL -> compared + is + date + " AND NOT (" + distant + ")";
                default -> null;
            };
        }
        String minute = "substr(" + TimeRoutines.ZONED + "(" + date + "), 1, 16)";
        // Only the texts between the local midnight and its instant need a closer look.
        String low = "min(" + date + ", " + minute + ")";
        String high = "max(" + date + " || 'T00:00', " + minute + ") || 'a'";
        String exact = "iif(" + TimeSql.isLocal(compared) + ", " + TimeSql.local(compared) + is + TimeRoutines.LOCAL
                + "(" + date + "), " + times.instant(compared) + is + TimeRoutines.ZONED + "(" + date + "))";
        return switch (operator) {
            case GREATER, GREATER_OR_EQUAL ->
                ranges.from(low) + " AND (" + compared + " > " + high + " OR " + exact + ")";
            case LESS, LESS_OR_EQUAL ->
                compared + " < " + high + " AND (" + compared + " < " + low + " AND NOT (" + distant + ") OR " + exact
                        + ")";
            case EQUAL -> compared + " BETWEEN " + low + " AND " + high + " AND " + exact;
            default -> exact;
        };
    }

    /** SQLite's {@code date} gives the day of an instant in UTC, so both sides are brought into one zone. */
    private @Nullable String withToday(Expr.Call call, Operator operator, String today) {
        String written = edits.text(call);
        String is = " " + operator.sql() + " ";
        if (call.arguments().size() != 1 || sql.column(call.arguments().get(0)) == null) {
            return SqlNames.lower(written).contains("'localtime'") ? null : written + is + "CURRENT_DATE";
        }
        // The call may have an index.
        String from = hasLowerBound(operator) ? written + " >= date(" + today + ", '-1 day') AND " : "";
        String to = hasLowerBound(operator.mirrored()) ? written + " <= date(" + today + ", '+1 day') AND " : "";
        String column = edits.text(call.arguments().get(0));
        return from + to + "date(" + TimeRoutines.LOCAL + "(" + TimeRoutines.ZONED + "(" + column + ")))" + is + today;
    }

    private static boolean hasLowerBound(Operator operator) {
        return operator == Operator.EQUAL || operator == Operator.GREATER || operator == Operator.GREATER_OR_EQUAL;
    }

    /** A text compares as the {@code Instant}, {@code LocalDateTime} or {@code LocalTime} that it is. */
    private String withText(Expr other, Operator operator, Expr side, List<Time> texts) {
        String compared = times.value(other);
        String is = " " + operator.sql() + " ";
        // A page starts after a row, and goes on in the order of the stored texts.
        String isPage = side.bare() instanceof Expr.Parameter
                ? new TimeRanges(sql, edits, other).startsPage(operator, edits.text(side))
                : null;
        UnaryOperator<String> orAsStored = exact ->
                isPage == null ? exact : "iif(" + isPage + ", " + plain(other, operator, side) + ", " + exact + ")";
        if (!operator.isRange()) {
            String found = amongForms(other, operator, side, TimeRoutines.FORMS + "(corrosion_text)");
            return isPage == null ? found : found + " AND " + orAsStored.apply("1");
        }
        if (sql.type(other).time() == TimeType.TIME) {
            // Each form is a start of the sortable one, so the shortest and the longest enclose the others.
            String time = times.text(side, texts, Time::stored);
            boolean isShortest = operator == Operator.LESS || operator == Operator.GREATER_OR_EQUAL;
            return compared + is + (isShortest ? "max(rtrim(" + time + ", '0.:'), substr(" + time + ", 1, 5))" : time);
        }
        String value = times.text(side, texts, Time::value);
        String instant = TimeRoutines.ZONED + "(" + value + ")";
        String local = "rtrim(" + TimeRoutines.INSTANT + "(" + value + "), 'Z')";
        return within(
                other,
                operator,
                side,
                instant,
                local,
                orAsStored.apply(ofDateTimes(compared, is, instant, local, TimeSql.isLocal(compared))));
    }

    /** @param forms SQL for a JSON array of the forms of {@code corrosion_text} */
    private String amongForms(Expr other, Operator operator, Expr side, String forms) {
        return times.value(other) + (operator == Operator.EQUAL ? " IN (" : " NOT IN (") + "SELECT value FROM (SELECT "
                + edits.text(side) + " AS corrosion_text) LEFT JOIN json_each(" + forms + "))";
    }

    /** Without a zone, such a text is in UTC beside an instant, as the results of SQLite's functions are. */
    private String withCalculatedText(Expr other, Operator operator, Expr side) {
        String compared = times.value(other);
        String instant = TimeRoutines.INSTANT + "(" + edits.text(side) + ")";
        String local = TimeRoutines.LOCAL + "(" + edits.text(side) + ")";
        String is = " " + operator.sql() + " ";
        String exact = ofDateTimes(compared, is, instant, local, TimeSql.isLocalWithoutSpace(compared));
        return within(other, operator, side, instant, local, exact);
    }

    private @Nullable String withTime(Expr other, Operator operator, Expr side) {
        List<Time> texts = side.bare() instanceof Expr.Cast && sql.type(side).time() == TimeType.TIMESTAMP
                ? times.texts(List.of(other), TimeType.TIMESTAMP, true)
                : List.of();
        if (!texts.isEmpty()) {
            return withText(/* other= */ side, operator.mirrored(), /* side= */ other, texts);
        }
        Time only = times.only(side);
        Time otherTime = times.only(other);
        String literal = sql.literal(other);
        boolean isOfSqlite = only != null && only.kind() == Kind.SQLITE && !times.isFormatted(only);
        if ((isOfSqlite && otherTime != null && otherTime.kind() == Kind.SQLITE && !times.isFormatted(otherTime))
                || (literal != null && TimeForms.parse(SqlNames.textOf(literal)) == null)) {
            return null;
        }
        String value = times.value(side);
        String compared = times.value(other);
        String is = " " + operator.sql() + " ";
        if (rank(side) == 1 || sql.type(side).time() == TimeType.TIME) {
            return ofAnyKind(other, operator, value, only != null);
        }
        if (isOfSqlite && !value.contains("'subsec") && (literal != null || other instanceof Expr.Parameter)) {
            // The call may have an index, so the constant takes its form.
            String instant = TimeRoutines.INSTANT + "(" + compared + ")";
            return "coalesce(datetime(substr(" + instant + ", 1, 19)) || rtrim(substr(" + instant + ", 20, 10), '.0'), "
                    + compared + ")" + is + edits.text(side);
        }
        // SQLite's functions take a time without a zone for UTC.
        boolean isInUtc = times.of(side).stream().anyMatch(time -> time.kind() == Kind.SQLITE) && rank(side) > 0;
        String instant = (isInUtc ? TimeRoutines.INSTANT : TimeRoutines.ZONED) + "(" + value + ")";
        String local = TimeRoutines.LOCAL + "(" + value + ")";
        if (side.has(Select.class) && !side.has(Select.Window.class)) {
            // SQLite calls a function of a subquery for each row, but runs a subquery only once.
            instant = "(SELECT " + instant + ")";
            local = "(SELECT " + local + ")";
        }
        return within(
                other,
                operator,
                side,
                instant,
                local,
                ofDateTimes(compared, is, instant, local, TimeSql.isLocalWithoutSpace(compared)));
    }

    private boolean isRanged(Expr other) {
        return sql.column(other) != null
                && sql.mayHaveIndex(other)
                && !sql.type(other).equals(ValueType.INTEGER);
    }

    /** Adds the range of an index to an exact comparison. */
    private String within(Expr other, Operator operator, Expr side, String instant, String local, String exact) {
        if (!isRanged(other) || areOfOneRow(other, side)) { // no index has a bound that changes with the row
            return exact;
        }
        // A user who formats a time as an instant has no offsets beside it. The local time is within their reach too.
        String format = times.format(side.bare());
        String withOffsets = format.endsWith("Z'") && !format.equals(TimeSql.INSTANT_FORMAT) ? null : instant;
        boolean isConstant = !side.has(Expr.Name.class) && !side.has(Select.class);
        String both = "(" + instant + ", " + local + ")";
        TimeRanges ranges = new TimeRanges(sql, edits, other);
        String start = ranges.start(new TimeRanges.Bound("min" + both, withOffsets, isConstant));
        String end = ranges.end(new TimeRanges.Bound("max" + both, withOffsets, isConstant));
        return TimeSql.within(edits.text(other), operator.sql(), instant, instant, start, end, exact);
    }

    /** @param isLocal whether a row is a local time. With the space with which SQLite writes UTC, that depends on the other side */
    private String ofDateTimes(String other, String is, String instant, String local, String isLocal) {
        // Most rows are sortable instants, and the first test is the cheapest.
        return "CASE WHEN " + TimeSql.isSortableInstant(other) + " THEN " + other + is + instant + " WHEN " + isLocal
                + " THEN " + TimeSql.local(other) + is + local + " ELSE " + times.instant(other) + is + instant
                + " END";
    }

    private String ofAnyKind(Expr side, Operator operator, String value, boolean isAlone) {
        String other = times.value(side);
        Object time = isAlone && value.matches("'[^']*'") ? TimeForms.parse(SqlNames.textOf(value)) : null;
        if (time != null) {
            return TimeSql.compare(other, operator.sql(), time, form -> SqlNames.literal(form.apply(time)));
        }
        if (isAlone && operator == Operator.EQUAL && value.matches("\\?\\d+|replace\\(\\?\\d+, 'Z', '\\+00:00'\\)")) {
            return other + " IN (SELECT value FROM json_each(" + TimeRoutines.FORMS_IN_ZONE + "(" + value + ")))";
        }
        String is = " " + operator.sql() + " ";
        String hasDate = "substr(" + value + ", 5, 1) = '-'";
        String day = "coalesce(date(iif(" + hasDate + ", substr(" + value + ", 1, 10), NULL), ";
        String from = isRanged(side) && hasLowerBound(operator)
                ? new TimeRanges(sql, edits, side).from(day + "'-2 days'), '')") + " AND "
                : "";
        String to = isRanged(side) && hasLowerBound(operator.mirrored())
                ? other + " < " + day + "'+3 days'), 'z') AND "
                : "";
        String instant = TimeRoutines.ZONED + "(" + value + ")";
        return from + to + "iif(" + hasDate + ", "
                + ofDateTimes(
                        other, is, instant, TimeRoutines.LOCAL + "(" + value + ")", TimeSql.isLocalWithoutSpace(other))
                + ", " + TimeRoutines.SORTABLE + "(" + other + ")" + is + TimeRoutines.SORTABLE + "(" + value + "))";
    }

    /** Between two tables, an index is kept: a key is looked for in both forms, and other indexed columns compare their texts. */
    private @Nullable String ofColumns(Expr left, Operator operator, Expr right) {
        Reference first = sql.column(left);
        Reference second = sql.column(right);
        boolean isJoin = !areOfOneRow(left, right);
        // A day of SQLite's function is in UTC, as the texts of instants are.
        boolean areOfOneType = sql.type(left).time() == sql.type(right).time()
                || Stream.of(left, right)
                        .anyMatch(side -> side.bare() instanceof Expr.Call call && SqlNames.same(call.name(), "date"));
        if (isJoin && !areOfOneType && first != null && sql.type(right).time() == TimeType.DATE) {
            return withDate(left, operator, right);
        } else if (isJoin && !areOfOneType && second != null && sql.type(left).time() == TimeType.DATE) {
            return withDate(right, operator.mirrored(), left);
        }
        if (!isJoin
                || !areOfOneType
                || (operator.isRange()
                        && Stream.of(left, right)
                                .noneMatch(side -> sql.mayHaveIndex(side) || side.has(Select.class)))) {
            String one = edits.operand(left);
            String other = edits.operand(right);
            String is = " " + operator.sql() + " ";
            // Most rows have the same form in both, and without an offset.
            String areAlike =
                    sql.type(left).time() == TimeType.DATE && sql.type(right).time() == TimeType.DATE
                            ? "octet_length(" + one + ") + octet_length(" + other + ") = 20"
                            : "substr(" + one + ", 30) = 'Z' AND substr(" + other + ", 30) = 'Z' AND min(" + one + ", "
                                    + other + ") >= '-'";
            return "CASE WHEN " + areAlike + " THEN " + one + is + other + " WHEN " + one + " < '' OR " + other
                    + " ISNULL THEN " + one + is + other
                    + " WHEN " + TimeSql.isLocal(one) + " AND " + TimeSql.isLocal(other) + " THEN " + TimeSql.local(one)
                    + is + TimeSql.local(other)
                    + " WHEN " + one + " NOTNULL THEN " + TimeRoutines.ZONED + "(" + one + ")" + is + TimeRoutines.ZONED
                    + "(" + other + ") END";
        }
        if (sql.isMixed(sql.type(left).or(sql.type(right)))) {
            return operator == Operator.EQUAL && first != null && second != null
                    ? inBothKinds(left, right) + " AND " + inBothKinds(right, left)
                    : times.sortKey(left) + " " + operator.sql() + " " + times.sortKey(right);
        }
        return operator == Operator.EQUAL
                        && first != null
                        && second != null
                        && (first.column().isKey() || second.column().isKey())
                ? edits.text(left) + " IN " + KeyForms.both(edits.text(right)) + " AND " + edits.text(right) + " IN "
                        + KeyForms.both(edits.text(left))
                : null;
    }

    private boolean areOfOneRow(Expr left, Expr right) {
        List<Expr.Name> names = left.all(Expr.Name.class);
        Reference first = names.isEmpty() ? null : sql.column(names.get(0));
        return first != null
                && Stream.of(left, right).allMatch(side -> side.has(Expr.Name.class) && !side.has(Select.class))
                && Stream.concat(names.stream(), right.all(Expr.Name.class).stream())
                        .map(sql::column)
                        .allMatch(other -> other != null && other.isOfSameRow(first));
    }

    private String inBothKinds(Expr searched, Expr time) {
        String text = "(" + edits.text(time) + ")";
        return edits.text(searched) + " IN (" + text + ", " + TimeRoutines.ZONED + text + ", " + TimeRoutines.LOCAL
                + text + ")";
    }

    /** Returns whether an operand is {@code doc ->> 'path'} or {@code json_extract(doc, 'path')}. */
    private static boolean isOfJson(Expr side) {
        return (side instanceof Expr.Binary part && part.operator() == Operator.JSON_VALUE)
                || (side instanceof Expr.Call call
                        && SqlNames.same(call.name(), "json_extract")
                        && call.arguments().size() == 2);
    }

    /** A document has its times as Jackson has written them. Between two tables, only a column of a type for times is affected. */
    private @Nullable String withJson(Expr other, Operator operator, Expr json) {
        Reference column = sql.column(other);
        if (column == null || column.column().type().kind() != ValueType.Kind.OTHER) {
            return null;
        }
        Reference document = sql.column((Expr) json.children().get(0));
        String compared = edits.text(other);
        String value = edits.operand(json);
        String is = " " + operator.sql() + " ";
        String sortable = TimeRoutines.SORTABLE + "(" + value + ")";
        if (document != null && document.isOfSameRow(column)) {
            return "iif(" + compared + " GLOB '[0-9P][0-9T-]*[:S]*', " + TimeRoutines.SORTABLE + "(" + compared + ")"
                    + is + sortable + ", " + compared + is + value + ")";
        }
        return operator == Operator.EQUAL
                        && column.table() != null
                        && sql.type(other).time() != null
                ? compared + " IN (" + value + ", " + sortable + ")"
                : null;
    }
}
