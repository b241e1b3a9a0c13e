package dev.corrosion.store.sqlite.rewrite;

import dev.corrosion.sql.SqlNames;
import dev.corrosion.sql.TimeSql;
import dev.corrosion.sql.TimeType;
import dev.corrosion.sql.syntax.Expr;
import dev.corrosion.sql.syntax.Node;
import dev.corrosion.sql.syntax.Operator;
import dev.corrosion.sql.syntax.Select;
import dev.corrosion.sql.syntax.Span;
import dev.corrosion.sql.syntax.Write;
import dev.corrosion.store.sqlite.rewrite.TypedSql.Reference;
import dev.corrosion.values.internal.TimeForms;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the expressions whose value is a time that SQLite or Corrosion has formatted. A text of the application is a time only where it
 * meets a column of times.
 */
final class TimeValues {

    enum Kind {
        /** A date and time of SQLite's functions. */
        SQLITE,
        /** A time of day of SQLite's functions. */
        OF_DAY,
        /** A date and time that Corrosion has calculated. */
        CALCULATED,
        /** Any kind of time that is given to {@link TimeRoutines#WRITTEN}. */
        WRITTEN,
        /** A literal or a {@code String}, or a column of a subquery that has them. */
        TEXT
    }

    /**
     * @param value SQL for the time with all its digits, and with a zone if it is an instant
     * @param stored SQL for its sortable form
     * @param given SQL for the text that an older row may have for it
     */
    record Time(Expr node, Kind kind, String value, String stored, String given) {}

    private static final String NOW = "(datetime('subsec') || 'Z')";
    private static final Set<String> ISO_FORMATS =
            Set.of("'%Y-%m-%dT%H:%M:%fZ'", "'%Y-%m-%dT%H:%M:%SZ'", TimeSql.INSTANT_FORMAT);

    /** With this, {@code strftime} is {@code datetime} with milliseconds. jOOQ calculates times in that way. */
    private static final String SQLITE_FORMAT = "'%Y-%m-%d %H:%M:%f'";

    /** With more comparisons, preparing {@link TimeSql#instant(String)} for each takes longer than calling Java for old rows. */
    private static final int MANY_RANGES = 100;

    private final TypedSql sql;
    private final Edits edits;
    private final Assumptions assumptions;
    private final IdentityHashMap<Expr, Time> found = new IdentityHashMap<>(1);

    /** SQL for the old forms of the {@link Kind#WRITTEN} times, by their places in the text. */
    private final NavigableMap<Integer, String> written = new TreeMap<>();

    /** The parameters with which {@link TimeSql#PLACE a page} compares stored forms. */
    private @Nullable Set<Integer> ofPages;

    /** The parameters in lists of IN, with which a client looks for each form of a time. */
    private @Nullable Set<Integer> listed;

    private long ranges = -1;

    TimeValues(TypedSql sql, Edits edits, Assumptions assumptions) {
        this.sql = sql;
        this.edits = edits;
        this.assumptions = assumptions;
    }

    /** Returns the times that an expression may pass on. */
    List<Time> of(Expr value) {
        return found.isEmpty()
                ? List.of()
                : leaves(value).map(found::get).filter(Objects::nonNull).toList();
    }

    private Stream<Expr> leaves(Expr value) {
        List<Expr> parts = found.containsKey(value) ? List.of() : sql.candidates(value);
        return parts.isEmpty() ? Stream.of(value) : parts.stream().flatMap(this::leaves);
    }

    /** Like {@link #leaves}, but stops where a value is compared, as when {@code nullif} keeps a text that is no time from a column. */
    private Stream<Expr> places(Expr value) {
        List<Expr> parts = found.containsKey(value) || isPlace(value) ? List.of() : sql.branches(value);
        return parts.isEmpty() ? Stream.of(value) : parts.stream().flatMap(this::places);
    }

    /** Returns the time that is all of an expression, apart from parentheses. */
    @Nullable Time only(Expr value) {
        return found.get(value.bare());
    }

    /** Returns the type of an expression that may have the times of a column; otherwise null. */
    @Nullable TimeType ofColumn(Expr value) {
        TimeType type = sql.type(value).time();
        return type != null
                        && leaves(value).anyMatch(leaf -> leaf instanceof Expr.Name || leaf instanceof Expr.Subquery)
                ? type
                : null;
    }

    /** Like {@link #ofColumn}, but a CAST also declares a type. */
    @Nullable TimeType ofColumnOrCast(Expr value) {
        return leaves(value).anyMatch(Expr.Cast.class::isInstance)
                ? sql.type(value).time()
                : ofColumn(value);
    }

    /** Returns an expression with other SQL for some of its times. */
    String text(Expr value, List<Time> times, Function<Time, String> replacement) {
        Map<Span, String> parts = new HashMap<>();
        times.forEach(time -> parts.put(time.node().span(), replacement.apply(time)));
        return Edits.enclosed(value, edits.text(value, parts));
    }

    /** Returns an expression as it is compared by value. A choice between several times needs them in one form. */
    String value(Expr value) {
        return text(value, of(value), only(value) == null ? Time::stored : Time::value);
    }

    List<String> writtenIn(Node node) {
        return List.copyOf(
                written.subMap(node.span().start(), node.span().end()).values());
    }

    /** Returns whether an expression is {@code CURRENT_DATE}, or a parameter that was marked with {@link TimeSql#DATE}. */
    boolean isDate(Expr value) {
        return isKeyword(value.bare(), "CURRENT_DATE") || sql.mark(value.bare()).equals(TimeSql.DATE);
    }

    static boolean isKeyword(Expr value, String keyword) {
        return value instanceof Expr.CurrentTime present && present.keyword().equals(keyword);
    }

    /** Returns the format of a call of {@code strftime}; otherwise an empty text. */
    String format(Expr value) {
        return value instanceof Expr.Call call
                        && SqlNames.same(call.name(), "strftime")
                        && !call.arguments().isEmpty()
                ? Objects.requireNonNullElse(sql.literal(call.arguments().get(0)), "")
                : "";
    }

    /** Returns whether a user has formatted a time as a text that a TEXT column should keep. */
    boolean isFormatted(Time time) {
        return format(time.node()).equals(SQLITE_FORMAT);
    }

    /**
     * Returns the texts that some operands bring to a column of times; none if SQLite can take them as they are.
     *
     * @throws dev.corrosion.CorrosionException if a literal is no time
     */
    List<Time> texts(List<Expr> operands, TimeType type, boolean isCompared) {
        List<Expr> places = new ArrayList<>();
        List<String> literals = new ArrayList<>();
        List<Integer> parameters = new ArrayList<>();
        for (Expr place : operands.stream().flatMap(this::places).toList()) {
            int before = literals.size() + parameters.size();
            for (Expr given : origins(place)) {
                Expr origin = sql.mark(given).equals(TimeSql.DATE)
                        ? (Expr) given.children().get(0)
                        : given;
                String literal = sql.literal(origin);
                if (literal != null && !(isCompared && TimeTexts.isSeparator(literal))) {
                    literals.add(SqlNames.textOf(literal));
                } else if (origin instanceof Expr.Parameter parameter
                        && !ofPages().contains(parameter.number())) {
                    parameters.add(parameter.number());
                }
            }
            if (literals.size() + parameters.size() > before) {
                places.add(place);
            }
        }
        boolean areStored = parameters.isEmpty() || assumptions.areStoredTimes(parameters, type, isCompared);
        if (!literals.stream().allMatch(literal -> TimeTexts.areStored(List.of(literal), type, isCompared))) {
            TimeTexts.texts(literals).forEach(literal -> TimeTexts.require(literal, type));
            areStored = false;
        }
        return areStored ? List.of() : places.stream().map(this::ofText).toList();
    }

    /** Follows a column of a subquery to the expressions that give its values. */
    List<Expr> origins(Expr place) {
        if (!(place instanceof Expr.Name)) {
            return List.of(place);
        }
        List<Expr> all = new ArrayList<>(List.of(place));
        Set<Span> seen = new HashSet<>();
        for (int i = 0; i < all.size(); i++) {
            Reference name = sql.references.get(all.get(i));
            if (name != null) {
                name.column().values().stream()
                        .filter(value -> seen.add(value.span()))
                        .flatMap(this::places)
                        .forEach(all::add);
            }
        }
        return all;
    }

    private Time ofText(Expr text) {
        String given = edits.text(text);
        String literal = sql.literal(text);
        if (literal == null) {
            String value = TimeRoutines.OF_TEXT + "(" + given + ")";
            return new Time(text, Kind.TEXT, value, TimeRoutines.WRITTEN + "(" + value + ")", given);
        }
        String value = TimeTexts.normalized(SqlNames.textOf(literal));
        return new Time(
                text, Kind.TEXT, SqlNames.literal(value), SqlNames.literal(TimeForms.converted(value)), literal);
    }

    /** Returns whether an expression gives the form that a time has in the row after which a page starts. */
    private boolean isPlace(Expr value) {
        return value instanceof Expr.Call call
                && call.name().equals("iif")
                && call.arguments().size() == 3
                && call.arguments().get(0) instanceof Expr.Between
                && sql.parsed.text(call.arguments().get(1)).startsWith("coalesce((SELECT " + TimeSql.PLACE);
    }

    private Set<Integer> ofPages() {
        if (ofPages == null) {
            Stream<? extends Node> places = sql.hasStoredOrder()
                    ? Stream.of(sql.root())
                    : sql.nodes.stream()
                            .filter(node -> node instanceof Expr value && isPlace(value))
                            .map(place -> place.children().get(0));
            ofPages = places.flatMap(place -> place.all(Expr.Parameter.class).stream())
                    .map(Expr.Parameter::number)
                    .collect(Collectors.toSet());
        }
        return ofPages;
    }

    void visit(Node node) {
        if (node instanceof Expr.CurrentTime present) {
            keyword(present);
        } else if (node instanceof Expr.Cast cast) {
            cast(cast);
        } else if (node instanceof Expr.Binary sum
                && (sum.operator() == Operator.ADD || sum.operator() == Operator.SUBTRACT)) {
            added(sum.left());
            added(sum.right());
        } else if (node instanceof Select.SortKey key) {
            sorted(key.value());
        } else if (node instanceof Select || node instanceof Write) {
            sql.columns(node).forEach(this::result);
        } else if (node instanceof Expr value) {
            if (value instanceof Expr.Case
                    || (value instanceof Expr.Call call && call.arguments().size() > 1)) {
                unify(() -> sql.candidates(value), sql.type(value));
            }
            if (value instanceof Expr.Call call) {
                function(call, SqlNames.lower(call.name()), call.arguments());
            } else if (value instanceof Expr.Case choice && choice.branches().size() == 3) {
                shorten(choice);
            }
        }
    }

    /**
     * Gives the alternatives for one value the form of a column. The present always gets it, since a {@code Timestamp} would read
     * SQLite's text as a local time.
     */
    private void unify(Supplier<List<Expr>> parts, ValueType type) {
        TimeType column = type.time() == TimeType.DATE ? null : type.time();
        if (found.isEmpty() && column == null) {
            return;
        }
        for (Expr leaf : parts.get().stream().flatMap(this::leaves).toList()) {
            Time time = found.get(leaf);
            if (column != null && isUnconverted(leaf, column)) {
                edits.replace(leaf, ofText(leaf).stored());
            } else if (time != null && (column == TimeType.TIMESTAMP || isKeyword(leaf, "CURRENT_TIMESTAMP"))) {
                edits.replace(leaf, time.stored());
            }
        }
    }

    /** Returns whether a value is a literal, or a {@code String} in another form than that of the column beside it. */
    private boolean isUnconverted(Expr value, TimeType type) {
        return value instanceof Expr.Parameter parameter
                ? !listed().contains(parameter.number())
                        && !ofPages().contains(parameter.number())
                        && !assumptions.isSortable(parameter.number(), type)
                : sql.literal(value) != null;
    }

    private Set<Integer> listed() {
        if (listed == null) {
            listed = sql.nodes.stream()
                    .filter(node -> node instanceof Expr.In in && in.members() instanceof Expr.Parentheses)
                    .flatMap(in -> ((Expr.Parentheses) ((Expr.In) in).members()).items().stream())
                    .flatMap(item -> item.row().stream())
                    .flatMap(this::places)
                    .filter(Expr.Parameter.class::isInstance)
                    .map(parameter -> ((Expr.Parameter) parameter).number())
                    .collect(Collectors.toSet());
        }
        return listed;
    }

    /** A live query sorts its rows itself, and keeps them when a column becomes mixed. */
    private void result(Column column) {
        unify(column::results, column.type());
        Expr value = column.value();
        if (value != null
                && column.name().equals(Rewrite.SORT_KEY)
                && column.type().time() == TimeType.TIMESTAMP
                && TimeKinds.differ()) {
            edits.replace(value, sortKey(value));
        }
    }

    private void sorted(Expr term) {
        Reference name = sql.references.get(term.bare());
        if (!sql.isMixed(sql.type(term.bare()))) {
            return;
        } else if (name == null || name.source() != null || name.column().value() != null) {
            edits.replace(term, sortKey(sql.aliased(term)));
        } else if (!name.scope().isCompound) { // a position in *
            edits.replace(
                    term,
                    TimeRoutines.SORT_KEY + "(" + SqlNames.quote(name.column().name()) + ")");
        }
    }

    /** Returns whether an operand is a stored form with which a page is compared. */
    boolean isStoredForm(Expr value, Operator operator) {
        return isPlace(value.bare()) || (operator.isRange() && value.bare() instanceof Expr.Parameter);
    }

    /** Returns SQL for the form of an instant. */
    String instant(String operand) {
        return hasManyRanges()
                ? TimeSql.instant(operand, TimeRoutines.INSTANT + "(" + TimeRoutines.OF_TEXT + "(@))")
                : TimeSql.instant(operand);
    }

    private boolean hasManyRanges() {
        if (ranges < 0) {
            ranges = sql.nodes.stream()
                    .filter(node ->
                            node instanceof Expr.Binary test && test.operator().isRange())
                    .count();
        }
        return ranges > MANY_RANGES;
    }

    /** Shortens the conversion of a column that a client has written. */
    private void shorten(Expr.Case choice) {
        if (choice.branches().get(0).result() instanceof Expr.Name column
                && hasManyRanges()
                && sql.parsed.text(choice).equals(TimeSql.instant(sql.parsed.text(column)))) {
            edits.replace(choice, instant(edits.text(column)));
        }
    }

    String sortKey(Expr value) {
        return TimeRoutines.SORT_KEY + "(" + edits.text(value) + ")";
    }

    private void extreme(Expr.Call call) {
        // A parameter may be of the other kind.
        boolean mayBeMixed = sql.type(call).time() == TimeType.TIMESTAMP
                && TimeKinds.differ()
                && call.arguments().stream()
                        .anyMatch(argument -> sql.type(argument).time() == null && argument.has(Expr.Parameter.class));
        if (mayBeMixed || sql.isMixed(sql.type(call))) {
            String plain = edits.text(call);
            // Times of one kind need no Java.
            String areAlike = mayBeMixed && call.arguments().size() == 2 && edits.isRepeatable(call)
                    ? call.arguments().stream()
                            .map(argument -> "substr(" + edits.text(argument) + ", -1) = 'Z'")
                            .collect(Collectors.joining(") = (", "(", ")"))
                    : null;
            call.arguments()
                    .forEach(argument ->
                            edits.replace(argument, TimeRoutines.RANKED + "(" + edits.text(argument) + ")"));
            // The result keeps the text of its row, which IN and USING look for.
            String ranked = TimeRoutines.UNRANKED + "(" + edits.text(call) + ")";
            String chosen = areAlike != null ? "iif(" + areAlike + ", " + plain + ", " + ranked + ")" : ranked;
            edits.replace(call, chosen);
            found.put(call, new Time(call, Kind.CALCULATED, chosen, chosen, chosen));
        }
    }

    /** Compounds are sorted only by their own columns, so a query around one does that. */
    void sortCompound(Select select) {
        List<Column> columns = sql.columns(select);
        Map<Span, String> keys = new HashMap<>();
        for (Select.SortKey key : select.order()) {
            Reference sorted = sql.references.get(key.value());
            if (sorted != null
                    && sorted.source() == null
                    && sql.isMixed(sorted.column().type())) {
                keys.put(
                        key.value().span(),
                        TimeRoutines.SORT_KEY + "("
                                + SqlNames.quote(sorted.column().name()) + ")");
            }
        }
        if (!keys.isEmpty() && columns.stream().map(Column::name).distinct().count() == columns.size()) {
            int start = select.terms().get(0).span().start();
            int end = select.terms().get(select.terms().size() - 1).span().end();
            keys.forEach(edits::replace);
            edits.replace(new Span(start, end), "SELECT * FROM (" + edits.text(start, end) + ")");
        }
    }

    private void keyword(Expr.CurrentTime present) {
        String local = TimeRoutines.LOCAL + NOW;
        switch (present.keyword()) {
            case "CURRENT_TIMESTAMP" -> add(present, Kind.SQLITE, NOW);
            case "CURRENT_DATE" -> edits.replace(present, "substr(" + local + ", 1, 10)");
            default -> {
                edits.replace(present, "substr(" + local + ", 12, 8)");
                add(present, Kind.OF_DAY, edits.text(present));
            }
        }
    }

    private void function(Expr.Call call, String name, List<Expr> arguments) {
        String mark = sql.mark(call);
        String format = format(call);
        if (mark.equals(TimeSql.WRITTEN) && arguments.size() == 3) {
            // JSON is no time itself, but its times may reach a key. Both parameters are bound.
            edits.replace(call, "coalesce(" + edits.text(arguments.get(1)) + ", " + edits.text(arguments.get(0)) + ")");
            written.put(call.span().start(), edits.text(call));
        } else if (mark.equals(TimeSql.WRITTEN) || (name.equals(TimeRoutines.WRITTEN) && arguments.size() == 1)) {
            written(call, edits.text(arguments.get(0)));
        } else if (mark.equals(TimeSql.WRITTEN_IN_UTC)) {
            written(call, edits.text(arguments.get(0)));
            add(call, Kind.WRITTEN, "replace(" + edits.text(arguments.get(0)) + ", 'Z', '+00:00')");
        } else if (mark.equals(TimeSql.DATE)) {
            edits.replace(call, edits.text(arguments.get(0)));
        } else if (name.equals("datetime")) {
            add(call, Kind.SQLITE, dateTime(arguments, false));
        } else if (isSum(call)) {
            // jOOQ wants a time, also in a result. It would take SQLite's text for a local one.
            String sum = TimeRoutines.WRITTEN + "(NULL, " + dateTime(startAndModifiers(call), true) + ")";
            edits.replace(call, sum);
            found.put(call, new Time(call, Kind.CALCULATED, sum, sum, sum));
        } else if (format.equals(SQLITE_FORMAT)) {
            add(call, Kind.SQLITE, dateTime(arguments.subList(1, arguments.size()), true));
        } else if (name.equals("time")) {
            add(call, Kind.OF_DAY, edits.text(call));
        } else if (name.equals(TimeRoutines.INSTANT)
                || name.equals(TimeRoutines.LOCAL)
                || ISO_FORMATS.contains(format)) {
            add(call, Kind.CALCULATED, edits.text(call));
        } else if (Extremes.isExtreme(name)) {
            extreme(call);
        }
    }

    /** Joins nested calls of {@code strftime}, since the text of the inner one does not tell whether it is an instant. */
    private List<Expr> startAndModifiers(Expr.Call call) {
        List<Expr> all =
                new ArrayList<>(call.arguments().subList(1, call.arguments().size()));
        if (!all.isEmpty() && isSum(all.get(0))) {
            all.addAll(0, startAndModifiers((Expr.Call) all.remove(0)));
        }
        return all;
    }

    /** Returns whether a call has exactly the shape in which jOOQ adds to a time: {@code strftime(format, x, (n || ' day'))}. */
    private boolean isSum(Expr value) {
        return value instanceof Expr.Call call
                && format(call).equals(SQLITE_FORMAT)
                && call.arguments().size() == 3
                && call.arguments().get(2) instanceof Expr.Parentheses modifier
                && modifier.bare() instanceof Expr.Binary joined
                && joined.operator() == Operator.CONCATENATE
                && !(joined.left() instanceof Expr.Binary sign && sign.operator() == Operator.CONCATENATE);
    }

    private void written(Expr node, String time) {
        edits.replace(node, TimeRoutines.WRITTEN + "(" + time + ")");
        add(node, Kind.WRITTEN, time);
        written.put(node.span().start(), time);
    }

    /** SQLite returns UTC without saying so. The result has a zone if the time that it begins with has one. */
    private String dateTime(List<Expr> arguments, boolean withFraction) {
        List<String> texts = arguments.stream().map(edits::text).toList();
        arguments.forEach(sql::literal);
        String all = String.join(", ", texts);
        String words = all.toLowerCase(Locale.ROOT);
        String start = texts.isEmpty() ? "'now'" : texts.get(0).toLowerCase(Locale.ROOT);
        boolean now = start.equals("'now'") || start.startsWith("'subsec") || start.equals("current_timestamp");
        String call =
                "datetime(" + (texts.isEmpty() ? "'subsec'" : now || withFraction ? all + ", 'subsec'" : all) + ")";
        String local = "replace(" + call + ", ' ', 'T')";
        if (words.contains("'localtime'")) {
            return local;
        }
        if (now || words.contains("'utc'") || !arguments.stream().allMatch(edits::isRepeatable)) {
            return "(" + call + " || 'Z')";
        }
        String first = edits.operand(arguments.get(0));
        String typed = local + " || iif(" + TimeSql.isLocal(first) + ", '', 'Z')";
        return start.matches("'[^']*'")
                ? "(" + typed + ")"
                : "iif(substr(" + first + ", 11, 1) = ' ', " + call + ", " + typed + ")";
    }

    /** Replaces a CAST to a type of times, of which SQLite would make the year. */
    private void cast(Expr.Cast cast) {
        if (sql.type(cast).time() == null) {
            return;
        }
        String name = SqlNames.lower(cast.type()).replaceAll("\\s*\\(.*\\)| without time zone", "");
        Time given = sql.type(cast.value()).time() == null && of(cast.value()).isEmpty() ? ofText(cast.value()) : null;
        String text = given == null ? value(cast.value()) : given.value();
        String local = TimeRoutines.LOCAL + "(" + text + ")";
        switch (name) {
            case "date" -> edits.replace(cast, "date(" + local + ")");
            case "time" -> written(cast, "substr(" + local + ", -" + "00:00:00.000000000".length() + ")");
            case "timestamp", "datetime", "timestamptz", "timestamp with time zone" -> {
                // Instants are stored in columns of each of these types, so a zone stays.
                edits.replace(cast, TimeRoutines.WRITTEN + "(" + TimeRoutines.OF_TEXT + "(" + text + "))");
                add(cast, Kind.CALCULATED, edits.text(cast));
            }
            default -> {}
        }
    }

    /** Refuses a sum or difference with the text of a time, for which SQLite would take its year. Milliseconds stay numbers. */
    private void added(Expr value) {
        Reference column = sql.column(value);
        boolean mayBeTime = sql.type(value).equals(ValueType.OTHER)
                && (column == null
                        ? value.bare() instanceof Expr.Subquery
                                || !sql.candidates(value.bare()).isEmpty()
                        : column.table() == null);
        if (sql.type(value).time() != null || mayBeTime || only(value) != null) {
            edits.replace(value, TimeRoutines.NUMBER + "(" + edits.text(value) + ")");
        }
    }

    private void add(Expr node, Kind kind, String value) {
        String text = edits.text(node);
        String stored =
                switch (kind) {
                    case SQLITE -> TimeRoutines.WRITTEN + "(" + text + ", " + value + ")";
                    case OF_DAY, CALCULATED -> TimeRoutines.WRITTEN + "(" + text + ")";
                    case WRITTEN, TEXT -> text;
                };
        found.put(node, new Time(node, kind, value, stored, value));
    }
}
