package dev.corrosion.store.sqlite.rewrite;

import dev.corrosion.sql.Affinity;
import dev.corrosion.sql.DecimalType;
import dev.corrosion.sql.SqlNames;
import dev.corrosion.sql.TableColumn;
import dev.corrosion.sql.TimeType;
import dev.corrosion.sql.UncheckedWrites;
import dev.corrosion.sql.syntax.Expr;
import dev.corrosion.sql.syntax.From;
import dev.corrosion.sql.syntax.Select;
import dev.corrosion.sql.syntax.Span;
import dev.corrosion.sql.syntax.Write;
import dev.corrosion.store.sqlite.rewrite.TimeValues.Kind;
import dev.corrosion.store.sqlite.rewrite.TimeValues.Time;
import dev.corrosion.values.internal.TimeForms;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.StringJoiner;
import java.util.function.BiConsumer;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Gives what one INSERT or UPDATE stores the form of its column, also for defaults: decimals are rounded, and times become sortable. */
final class Writes {

    /** Each is tried for each row. */
    private static final int MAX_CANDIDATES = 1000;

    private final TypedSql sql;
    private final Edits edits;
    private final Calculations calculations;
    private final TimeValues times;
    private final Assumptions assumptions;
    private final Write write;
    private final String table;
    private final Map<String, Column> columns = new LinkedHashMap<>();

    private final String alias;
    private final Increments increments;

    /** By column, what marks its inserted values as increments. */
    private final Map<String, Increments.Counter> counters = new HashMap<>(0);

    /** An import must bring back the fractions and texts that earlier releases have stored. */
    private final boolean imports;

    Writes(
            TypedSql sql,
            Edits edits,
            Calculations calculations,
            TimeValues times,
            Assumptions assumptions,
            Write write) {
        this.sql = sql;
        this.edits = edits;
        this.calculations = calculations;
        this.times = times;
        this.assumptions = assumptions;
        this.write = write;
        this.table = SqlNames.lower(((From.Table) write.target().rows()).name());
        this.alias = Objects.requireNonNullElse(write.target().alias(), table);
        this.increments = new Increments(sql, edits, write, table, alias);
        this.imports = UncheckedWrites.isMarked(sql.parsed.text());
        sql.catalog.columns(table).forEach(column -> columns.put(column.name(), column));
    }

    void rewrite() {
        if (write instanceof Write.Insert insert) {
            insert.upserts().forEach(upsert -> forEachValue(upsert.set(), this::findCounter));
            insert(insert);
            insert.upserts().forEach(upsert -> assignments(upsert.set()));
        } else if (write instanceof Write.Update update) {
            List<Write.Assignment> set = update.set();
            assignments(set);
            if (update.from() == null && set.stream().anyMatch(one -> one.has(Select.class))) {
                // Only with FROM does SQLite calculate all values first. Without it, a subquery sees the rows changed
                // so far.
                Write.Assignment last = set.get(set.size() - 1);
                edits.replace(last, edits.text(last) + " FROM (SELECT 1)");
            }
        }
    }

    private void assignments(List<Write.Assignment> set) {
        set.forEach(this::assignment);
        forEachValue(set, increments::markUpdate);
    }

    /** Visits the columns that get an expression of their own. Of two for one column, SQLite takes the last. */
    private void forEachValue(List<Write.Assignment> set, BiConsumer<Column, Expr> visitor) {
        Map<String, Expr> last = new LinkedHashMap<>();
        for (Write.Assignment one : set) {
            List<Expr> values = one.columns().size() > 1 ? one.value().row() : List.of(one.value());
            for (int i = 0; i < one.columns().size(); i++) {
                last.put(SqlNames.lower(one.columns().get(i)), values.get(Math.min(i, values.size() - 1)));
            }
        }
        last.forEach((name, value) -> {
            Column column = columns.get(name);
            if (column != null) {
                visitor.accept(column, value);
            }
        });
    }

    private void findCounter(Column column, Expr value) {
        Increments.Counter mark = increments.ofInsert(
                column,
                value,
                amount -> Objects.requireNonNullElse(decimal(column.name(), amount), edits.text(amount)));
        if (mark != null) {
            counters.put(column.name(), mark);
        }
    }

    /** Marks the value of a counter. The values are those of the named columns in its row. */
    private String inserted(String name, String value, List<String> names, List<String> values) {
        Increments.Counter counter = counters.get(name);
        return counter == null
                ? value
                : counter.inserted(value, other -> names.contains(other) ? values.get(names.indexOf(other)) : "NULL");
    }

    private void assignment(Write.Assignment assignment) {
        List<String> names = assignment.columns().stream().map(SqlNames::lower).toList();
        if (names.size() > 1 && assignment.value().bare() instanceof Expr.Subquery row) {
            query(names, row.select(), List.of(), null);
        } else {
            row(
                    names,
                    names.size() > 1 ? assignment.value().row() : List.of(assignment.value()),
                    column -> SqlNames.quote(alias) + "." + SqlNames.quote(column));
        }
    }

    private void insert(Write.Insert insert) {
        Select rows = insert.rows();
        List<String> names = insert.columns().isEmpty() && rows != null
                ? columns.values().stream()
                        .filter(column -> declared(column.name()).kind() == TableColumn.Kind.ORDINARY)
                        .map(Column::name)
                        .toList()
                : insert.columns().stream().map(SqlNames::lower).toList();
        Map<String, String> defaults = defaults(names);
        for (String name : counters.keySet().stream().sorted().toList()) {
            if (!names.contains(name) && declared(name).hasDefault()) {
                defaults.put(name, inserted(name, defaults.getOrDefault(name, defaultOf(name)), List.of(), List.of()));
            }
        }
        String added = String.join(", ", defaults.values());
        if (!defaults.isEmpty()) {
            String all = Stream.concat(names.stream(), defaults.keySet().stream())
                    .map(SqlNames::quote)
                    .collect(Collectors.joining(", ", " (", ") "));
            int start = insert.target().span().end();
            edits.replace(
                    new Span(
                            start,
                            rows == null ? endOfValues(start) : rows.span().start()),
                    all + (rows == null ? "VALUES (" + added + ")" : ""));
        }
        List<Expr.Parentheses> values = rows == null ? List.of() : plainRows(rows);
        if (rows != null && (values.isEmpty() || (values.size() > 1 && hasTimeInKey(names, sql.columns(rows))))) {
            query(names, rows, defaults.values(), this::defaultOf);
            return;
        }
        for (Expr.Parentheses row : values) {
            row(names, row.items(), this::defaultOf);
            markCounters(names, row.items());
            if (!defaults.isEmpty()) {
                edits.replace(new Span(row.span().end() - 1, row.span().end()), ", " + added + ")");
            }
        }
    }

    private void markCounters(List<String> names, List<Expr> values) {
        if (!counters.isEmpty() && names.size() == values.size()) {
            List<String> texts = values.stream().map(edits::text).toList();
            for (int i = 0; i < names.size(); i++) {
                if (counters.containsKey(names.get(i))) {
                    edits.replace(values.get(i), inserted(names.get(i), texts.get(i), names, texts));
                }
            }
        }
    }

    private int endOfValues(int start) {
        return sql.parsed.tokens(write).stream()
                .filter(token -> token.start() >= start && token.is("VALUES"))
                .findFirst()
                .orElseThrow()
                .end();
    }

    /** Returns the rows of a query that is nothing but VALUES; otherwise none. */
    private static List<Expr.Parentheses> plainRows(Select query) {
        return query.children().size() == 1 && query.terms().get(0) instanceof Select.Values values
                ? values.rows()
                : List.of();
    }

    /** A search for the key in each row of VALUES would take SQLite 100 KiB and a millisecond to prepare. */
    private boolean hasTimeInKey(List<String> names, List<Column> given) {
        return names.size() == given.size()
                && IntStream.range(0, names.size())
                        .filter(i -> sql.catalog.keys(table).isInKey(names.get(i)))
                        .anyMatch(i -> given.get(i).values().stream()
                                .anyMatch(value -> isCalculatedKey(names.get(i), value)
                                        || !timesFor(names.get(i), value).isEmpty()));
    }

    /** Returns the columns without a value whose defaults SQLite would store wrongly, with SQL for these. */
    private Map<String, String> defaults(List<String> names) {
        Map<String, String> defaults = new LinkedHashMap<>(0);
        for (Column column : columns.values()) {
            TableColumn declared = declared(column.name());
            String value = names.contains(column.name()) || !declared.hasDefault() ? null : declared.defaultValue();
            DecimalType decimal = value == null ? null : DecimalType.of(declared.type());
            if (value != null && decimal != null && !decimal.keeps(value)) {
                Passes passes = Passes.ofExpression(value, sql.catalog, List.of(), Rewrite.Use.SCHEMA);
                String source = decimal.precision() == 0
                        ? passes.edits.text(passes.value())
                        : passes.calculations.exact(passes.value());
                defaults.put(column.name(), Calculations.stored(source, decimal, label(column.name())));
            } else if (value != null && isTimeText(column.name(), value)) {
                String time = TimeForms.converted(TimeTexts.normalized(SqlNames.textOf(value)));
                defaults.put(column.name(), inColumn(column.name(), SqlNames.literal(time)));
            } else if (value != null
                    && (SqlNames.lower(value).contains("time")
                            || SqlNames.lower(value).contains("current_date"))) {
                Passes passes = Passes.ofExpression(value, sql.catalog, List.of(), Rewrite.Use.SCHEMA);
                List<Time> found = storedTimes(passes.times, column.name(), passes.value());
                if (!found.isEmpty() || passes.times.isDate(passes.value())) {
                    defaults.put(
                            column.name(),
                            passes.times.text(passes.value(), found, time -> inColumn(column.name(), time.stored())));
                }
            }
        }
        return defaults;
    }

    /** Returns whether a default is a literal time in another form than that of its column. A key keeps its form. */
    private boolean isTimeText(String name, String value) {
        TimeType type = timeType(name);
        return type != null
                && value.matches("'[^']*'")
                && TimeTexts.isTime(SqlNames.textOf(value), type)
                && !TimeTexts.areStored(List.of(SqlNames.textOf(value)), type, false)
                && !sql.catalog.keys(table).isInKey(name);
    }

    private String defaultOf(String name) {
        return "(" + Objects.requireNonNullElse(declared(name).defaultValue(), "NULL") + ")";
    }

    /** @param absent gives the value of a column that is not among the names */
    private void row(List<String> names, List<Expr> values, UnaryOperator<String> absent) {
        if (names.size() != values.size()) {
            return;
        }
        // All texts are taken before any is replaced, since each may be a part of the search for another.
        Map<Span, String> stored = new HashMap<>(0);
        UnaryOperator<String> test = column -> names.contains(column)
                ? keyTest(column, values.get(names.indexOf(column)))
                : " = " + absent.apply(column);
        for (int i = 0; i < names.size(); i++) {
            String name = names.get(i);
            Expr value = values.get(i);
            List<Time> found = timesFor(name, value);
            String text = found.isEmpty()
                    ? decimal(name, value)
                    : times.text(value, found, time -> inColumn(name, time.stored()));
            if (sql.type(value).time() == TimeType.TIMESTAMP && timeType(name) == TimeType.DATE) {
                text = inColumn(name, times.text(value, found, Time::stored));
            } else if (isMidnight(name, value)) {
                text = TimeRoutines.WRITTEN + "(" + TimeRoutines.OF_TEXT + "(" + edits.text(value) + "))";
            }
            if (hasOldForms(found) || isCalculatedKey(name, value)) {
                text = KeyForms.existing(sql.catalog.keys(table), name, text == null ? edits.text(value) : text, test);
            }
            if (text != null) {
                stored.put(value.span(), text);
            }
        }
        stored.forEach(edits::replace);
    }

    /** Returns whether a column stores a date with a time. A key keeps the form that its rows may already have. */
    private boolean isMidnight(String name, Expr value) {
        return times.ofColumnOrCast(value) == TimeType.DATE
                && timeType(name) == TimeType.TIMESTAMP
                && !imports
                && !sql.catalog.keys(table).isInKey(name);
    }

    private String keyTest(String column, Expr value) {
        List<Time> found = timesFor(column, value);
        if (found.isEmpty() && isCalculatedKey(column, value)) {
            return " IN " + KeyForms.withStored(edits.text(value));
        }
        return hasOldForms(found)
                ? " IN " + KeyForms.all(times.text(value, found, Time::given))
                : " = (" + edits.text(value) + ")";
    }

    /** Returns whether a key gets a text that SQL has calculated, and which a {@code String} may have written before. */
    private boolean isCalculatedKey(String name, Expr value) {
        return timeType(name) == TimeType.TIMESTAMP
                && !imports
                && sql.type(value).kind() == ValueType.Kind.OTHER
                && sql.type(value).time() != TimeType.TIMESTAMP
                && !(value.bare() instanceof Expr.Literal)
                && sql.catalog.keys(table).isInKey(name)
                && times.of(value).isEmpty()
                && edits.isRepeatable(value);
    }

    private static boolean hasOldForms(List<Time> times) {
        return times.stream().anyMatch(time -> time.kind() == Kind.WRITTEN || time.kind() == Kind.TEXT);
    }

    /** Returns the parts of a value that a column stores as times. */
    private List<Time> timesFor(String name, Expr value) {
        List<Time> texts = texts(name, List.of(value));
        return texts.isEmpty()
                ? storedTimes(times, name, value)
                : Stream.concat(storedTimes(times, name, value).stream(), texts.stream())
                        .toList();
    }

    private List<Time> storedTimes(TimeValues of, String name, Expr value) {
        List<Time> found = of.of(value);
        return found.isEmpty() || timeType(name) != null
                ? found
                : found.stream().filter(time -> !of.isFormatted(time)).toList();
    }

    private List<Time> texts(String name, List<Expr> values) {
        TimeType type = imports ? null : timeType(name);
        return type == null ? List.of() : times.texts(values, type, false);
    }

    /** A DATE column keeps only the day. What comes from such a column stays, since an old row may have a time there. */
    private String inColumn(String name, String time) {
        return timeType(name) == TimeType.DATE ? TimeRoutines.WRITTEN_DAY + "(" + time + ")" : time;
    }

    /** Returns SQL for a number as its column stores it; null if SQLite does that right. */
    private @Nullable String decimal(String name, Expr value) {
        DecimalType type = roundedTo(name, sql.type(value), List.of(value));
        return type != null
                ? Calculations.stored(source(type, value), type, label(name))
                : keepsDigits(name, sql.type(value)) ? calculations.withScale(value) : null;
    }

    /** Returns whether a column gets a decimal as a text. */
    private boolean keepsDigits(String name, ValueType value) {
        return value.isDecimal() && Affinity.of(declared(name).type(), false) == Affinity.TEXT;
    }

    /** Returns the type to which values are rounded; null if they are stored as they are. */
    private @Nullable DecimalType roundedTo(String name, ValueType type, List<Expr> values) {
        ValueType.Kind kind =
                columns.containsKey(name) ? columns.get(name).type().kind() : ValueType.Kind.OTHER;
        if (kind == ValueType.Kind.DECIMAL) {
            return DecimalType.of(declared(name).type());
        } else if (kind != ValueType.Kind.INTEGER
                || imports
                || !ValueType.isWhole(declared(name).type())) {
            return null;
        }
        boolean mayBeWhole = type.kind() == ValueType.Kind.INTEGER || type.kind() == ValueType.Kind.ANY;
        return mayBeWhole && values.stream().allMatch(this::isWhole) ? null : DecimalType.WHOLE;
    }

    /** A column of a subquery may stand for any parameter. */
    private boolean isWhole(Expr value) {
        return value.all(Expr.Name.class).stream()
                        .map(sql::column)
                        .anyMatch(column -> column != null && column.table() == null)
                ? assumptions.areAllWhole()
                : assumptions.areWhole(value.all(Expr.Parameter.class));
    }

    /** A REAL that the user has asked for, as with {@code 1 / 3.0}, is stored as one where no scale is declared. */
    private String source(DecimalType type, Expr value) {
        boolean isReal = sql.type(value).isLiteral()
                && type.scale() < 0
                && !sql.type(value).hasScale();
        return isReal ? edits.text(value) : calculations.exact(value);
    }

    /**
     * Puts a query around the one whose rows are stored, if a column needs that.
     *
     * @param added SQL for further columns
     * @param absent gives the value of a column that is not among the names; null if no keys are looked up
     */
    private void query(
            List<String> names, Select query, Collection<String> added, @Nullable UnaryOperator<String> absent) {
        List<Column> given = sql.columns(query);
        if (given.size() != names.size()) {
            return; // SQLite refuses it
        }
        List<String> inner =
                IntStream.range(0, names.size()).mapToObj(i -> "c" + i).toList();
        Map<Span, String> parts = new HashMap<>();
        List<Selected> all = IntStream.range(0, names.size())
                .mapToObj(i -> selected(names.get(i), given.get(i), inner.get(i), query, parts))
                .toList();
        List<String> outer = new ArrayList<>();
        for (int i = 0; i < names.size(); i++) {
            Selected one = all.get(i);
            outer.add(
                    absent == null || one.forms() == null
                            ? (absent == null ? one.stored() : inserted(names.get(i), one.stored(), names, inner))
                            : KeyForms.existing(
                                    sql.catalog.keys(table),
                                    names.get(i),
                                    one.stored(),
                                    column -> names.contains(column)
                                            ? all.get(names.indexOf(column)).test()
                                            : " = " + absent.apply(column)));
        }
        outer.addAll(added);
        if (!outer.equals(inner)) {
            // Without a WHERE, SQLite would take the ON of an upsert for that of a join.
            edits.replace(query, Names.renamed(edits.text(query, parts), inner, String.join(", ", outer)) + " WHERE 1");
        } else if (!parts.isEmpty()) {
            edits.replace(query, edits.text(query, parts));
        }
    }

    /**
     * What the outer query has for one column.
     *
     * @param forms the texts that a key may have for it; null if there is only one
     */
    private record Selected(String stored, @Nullable String forms) {

        String test() {
            return forms == null ? " = " + stored : " IN " + forms;
        }
    }

    /** @param parts gets replacements for the results of the inner query */
    private Selected selected(String name, Column column, String inner, Select query, Map<Span, String> parts) {
        DecimalType type = roundedTo(name, column.type(), column.values());
        if (type != null || keepsDigits(name, column.type())) {
            for (Expr value : TypedSql.comparesResults(query) ? List.<Expr>of() : column.results()) {
                parts.put(value.span(), type == null ? calculations.exact(value) : source(type, value));
            }
            return new Selected(
                    type == null
                            ? DecimalFunctions.TEXT + "(" + inner + ", "
                                    + column.type().scale() + ")"
                            : Calculations.stored(inner, type, label(name)),
                    null);
        }
        boolean hasTexts = !texts(name, column.values()).isEmpty()
                || column.values().stream().anyMatch(value -> isMidnight(name, value));
        String converted = inColumn(
                name, TimeRoutines.WRITTEN + "(" + (hasTexts ? TimeRoutines.OF_TEXT + "(" + inner + ")" : inner) + ")");
        List<Time> own = column.results().stream()
                .flatMap(value -> storedTimes(times, name, value).stream())
                .toList();
        if (!plainRows(query).isEmpty()
                && hasOldForms(own)
                && own.stream().allMatch(time -> time.kind() == Kind.WRITTEN)
                && (timeType(name) != null || column.results().stream().allMatch(value -> times.only(value) != null))) {
            own.forEach(time -> parts.put(time.node().span(), time.given()));
            return new Selected(converted, KeyForms.all(inner));
        }
        own.forEach(time -> parts.put(time.node().span(), time.stored()));
        if (hasTexts) {
            return new Selected(converted, KeyForms.all(inner));
        }
        // A time may reach a column through any subquery, or through a table of the statement's WITH.
        List<String> written = times.writtenIn(write);
        boolean mayBeWritten = !written.isEmpty() && (plainRows(query).isEmpty() || hasOldForms(own));
        boolean isTime = column.type().time() == TimeType.TIMESTAMP
                || !own.isEmpty()
                || (mayBeWritten && column.value() == null);
        String stored = isTime ? inColumn(name, inner) : inner;
        if (!mayBeWritten && column.values().stream().anyMatch(value -> isCalculatedKey(name, value))) {
            return new Selected(stored, KeyForms.withStored(stored));
        }
        return new Selected(stored, mayBeWritten ? candidates(name, stored, written) : null);
    }

    /** The sortable form does not tell the offset of an old one, but the parameter from which it comes does. */
    private String candidates(String column, String value, List<String> written) {
        StringJoiner list = new StringJoiner(", ", "(", ")").add(value).add(TimeRoutines.OTHER + "(" + value + ")");
        written.stream()
                .filter(time -> time.matches("\\?\\d+"))
                .distinct()
                .limit(MAX_CANDIDATES)
                .forEach(time -> list.add("iif(" + inColumn(column, TimeRoutines.WRITTEN + "(" + time + ")") + " = "
                        + value + ", " + time + ", NULL)"));
        return list.toString();
    }

    private @Nullable TimeType timeType(String name) {
        Column column = columns.get(name);
        return column == null ? null : column.type().time();
    }

    /** Returns a column without a type for the rowid, and in a view, whose trigger rounds what it stores. */
    private TableColumn declared(String name) {
        TableColumn declared = columns.containsKey(name) ? columns.get(name).declared() : null;
        return declared == null ? new TableColumn(name, "", false, null, 0, TableColumn.Kind.ORDINARY) : declared;
    }

    private String label(String name) {
        return table + "." + declared(name).name();
    }
}
