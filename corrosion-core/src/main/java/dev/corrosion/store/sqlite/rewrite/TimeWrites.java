package dev.corrosion.store.sqlite.rewrite;

import dev.corrosion.sql.DecimalType;
import dev.corrosion.sql.SqlNames;
import dev.corrosion.sql.SqlTokenizer;
import dev.corrosion.sql.TableColumn;
import dev.corrosion.sql.TimeType;
import dev.corrosion.store.sqlite.rewrite.TimeValues.Kind;
import dev.corrosion.store.sqlite.rewrite.TimeValues.Time;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.StringJoiner;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Gives the times that one statement writes their stored form, also those of defaults. A time in a primary or foreign key takes the
 * form that the row with that key already has.
 */
final class TimeWrites {

    /** Each is tried for each row. */
    private static final int MAX_CANDIDATES = 1000;

    private final EditedSql sql;
    private final Rewrite rewrite;
    private final TimeValues times;
    private final String table;
    private final String alias;

    /** What an INSERT leaves to defaults that are times or must be rounded, by the quoted names of the columns. */
    private final Map<String, String> defaults = new LinkedHashMap<>(0);

    TimeWrites(EditedSql sql, Rewrite rewrite, TimeValues times, String table, String alias) {
        this.sql = sql;
        this.rewrite = rewrite;
        this.times = times;
        this.table = table;
        this.alias = alias;
    }

    /** Returns a subquery for all forms of a time. */
    static String forms(String time) {
        return "(SELECT value FROM json_each(" + TimeRoutines.FORMS + "(" + time + ")))";
    }

    /** Returns a list of the old and the new form of any value. */
    static String bothForms(String value) {
        return "(" + value + ", " + TimeRoutines.OTHER + "(" + value + "))";
    }

    /** Adds the columns whose defaults SQLite would store wrongly to an INSERT. Called before VALUES, DEFAULT VALUES or its query. */
    void addDefaults(List<String> names) {
        boolean none = sql.is("DEFAULT");
        for (TableColumn column : rewrite.schema().columns(table)) {
            String value = column.defaultValue();
            if (value == null || (!none && names.stream().anyMatch(name -> SqlNames.same(name, column.name())))) {
                continue;
            }
            DecimalType decimal = DecimalType.of(column.type());
            if (decimal != null && column.hasDefault() && !decimal.keeps(value)) {
                EditedSql text = new EditedSql(value, SqlTokenizer.tokenizeStored(value));
                Operand read = new QueryReader(text, rewrite, List.of()).expressions.read(new Scope(null));
                String stored = decimal.precision() == 0 ? read.number(text) : read.exact(text);
                defaults.put(
                        SqlNames.quote(column.name()),
                        Calculations.stored(stored, decimal, table + "." + column.name()));
            } else if (SqlNames.lower(value).contains("time")
                    || SqlNames.lower(value).contains("current_date")) {
                EditedSql text = new EditedSql(value, SqlTokenizer.tokenizeStored(value));
                ExpressionReader reader = new QueryReader(text, rewrite, List.of()).expressions;
                Operand read = reader.read(new Scope(null));
                if (!reader.times.of(read).isEmpty() || reader.times.isDate(read.first(), read.last())) {
                    defaults.put(
                            SqlNames.quote(column.name()),
                            reader.times.stored(read, time -> inColumn(column.name(), time)));
                }
            }
        }
        if (!defaults.isEmpty()) {
            String columns = String.join(", ", defaults.keySet());
            if (none) {
                sql.replace(
                        sql.at, sql.at + 1, "(" + columns + ") VALUES (" + String.join(", ", defaults.values()) + ")");
            } else {
                sql.replace(sql.at - 1, sql.at - 1, ", " + columns + ")");
            }
        }
    }

    /** Called for a row of VALUES, before its closing parenthesis. */
    void inserted(List<String> names, List<Operand> values) {
        store(names, values, this::defaultOf);
        if (!defaults.isEmpty()) {
            sql.replace(sql.at, sql.at, ", " + String.join(", ", defaults.values()) + ")");
        }
    }

    void assigned(List<String> names, List<Operand> values) {
        store(names, values, column -> SqlNames.quote(alias) + "." + SqlNames.quote(column));
    }

    private String defaultOf(String name) {
        return rewrite.schema().columns(table).stream()
                .filter(column -> SqlNames.same(column.name(), name))
                .map(column -> "(" + Objects.requireNonNullElse(column.defaultValue(), "NULL") + ")")
                .findFirst()
                .orElse("NULL");
    }

    /** The function gives the value of a column that is not among the names. */
    private void store(List<String> names, List<Operand> values, Function<String, String> absent) {
        if (names.size() != values.size()
                || values.stream()
                        .allMatch(value ->
                                times.of(value).isEmpty() && value.type().time() != TimeType.TIMESTAMP)) {
            return;
        }
        List<String> lower = names.stream().map(SqlNames::lower).toList();
        Function<String, String> test = column -> {
            Operand value = lower.contains(column) ? values.get(lower.indexOf(column)) : null;
            if (value == null) {
                return " = " + absent.apply(column);
            }
            return isWritten(value)
                    ? " IN " + forms(times.text(value.first(), value.last(), Time::value))
                    : " = (" + value.number(sql) + ")";
        };
        // All texts are taken before any is replaced, since each may be a part of the search for another.
        Map<Operand, String> stored = new HashMap<>();
        for (int i = 0; i < names.size(); i++) {
            Operand value = values.get(i);
            String name = lower.get(i);
            if (!times.of(value).isEmpty()) {
                String text = times.stored(value, time -> inColumn(name, time));
                stored.put(value, isWritten(value) ? asInKey(name, text, test) : text);
            } else if (value.type().time() == TimeType.TIMESTAMP && isDate(name)) {
                stored.put(value, inColumn(name, value.number(sql)));
            }
        }
        stored.forEach((value, text) -> sql.replace(value.first(), value.last(), text));
    }

    private boolean isDate(String name) {
        return rewrite.schema().columns(table).stream()
                .anyMatch(column -> SqlNames.same(column.name(), name) && TimeType.of(column.type()) == TimeType.DATE);
    }

    /** A DATE column keeps only the day. Texts and what comes from such a column stay, since an old row may have a time there. */
    private String inColumn(String name, String time) {
        return isDate(name) ? TimeRoutines.WRITTEN_DAY + "(" + time + ")" : time;
    }

    private boolean isWritten(Operand value) {
        return times.of(value).stream().anyMatch(time -> time.kind() == Kind.WRITTEN);
    }

    /** Called for a column of a query whose rows are written. */
    void selected(@Nullable Operand value) {
        if (value != null && !times.of(value).isEmpty()) {
            sql.replace(value.first(), value.last(), times.stored(value, time -> time));
        }
    }

    /**
     * Returns what a column of the table stores for one of such a query, which begins with this token.
     *
     * @param given the name by which the column of the query is selected
     */
    String fromQuery(String name, String given, Scope.Column column, int first) {
        Operand value = column.value();
        boolean time = column.type().time() == TimeType.TIMESTAMP
                || (value == null
                        ? !times.writtenSince(first).isEmpty()
                        : !times.of(value).isEmpty());
        return time ? inColumn(name, given) : given;
    }

    /** Called after the query of an INSERT. A time may reach a key through any of its subqueries. */
    void insertedQuery(List<String> names, int first) {
        List<Time> all = times.writtenSince(first);
        boolean written = !all.isEmpty();
        if (!written && defaults.isEmpty()) {
            return;
        }
        List<String> lower = names.stream().map(SqlNames::lower).toList();
        List<String> given =
                IntStream.range(0, names.size()).mapToObj(i -> "c" + i).toList();
        Function<String, String> test = column -> lower.contains(column)
                ? " IN " + candidates(column, given.get(lower.indexOf(column)), all)
                : " = " + defaultOf(column);
        List<String> selected = new ArrayList<>();
        for (int i = 0; i < names.size(); i++) {
            selected.add(written ? asInKey(lower.get(i), given.get(i), test) : given.get(i));
        }
        selected.addAll(defaults.values());
        // Without a WHERE, SQLite would take the ON of an upsert for that of a join.
        sql.replace(
                first,
                sql.at - 1,
                QueryReader.renamed(sql.text(first, sql.at - 1), given, String.join(", ", selected)) + " WHERE 1");
    }

    /** The sortable form does not tell the offset of an old one, but the parameter from which it comes does. */
    private String candidates(String column, String value, List<Time> written) {
        StringJoiner list = new StringJoiner(", ", "(", ")").add(value).add(TimeRoutines.OTHER + "(" + value + ")");
        written.stream()
                .map(Time::value)
                .filter(time -> time.matches("\\?\\d+"))
                .distinct()
                .limit(MAX_CANDIDATES)
                .forEach(time -> list.add("iif(" + inColumn(column, TimeRoutines.WRITTEN + "(" + time + ")") + " = "
                        + value + ", " + time + ", NULL)"));
        return list.toString();
    }

    /** The test gives the rest of the condition by which a column of a key is found */
    private String asInKey(String column, String value, Function<String, String> test) {
        StringJoiner choices = new StringJoiner(", ", "coalesce(", ", " + value + ")").setEmptyValue(value);
        for (TableKeys.Key key : rewrite.schema().keys(table).keys()) {
            if (key.columns().contains(column)) {
                // The columns get other names, so that they hide none that the values use.
                StringJoiner renamed = new StringJoiner(", ");
                StringJoiner conditions = new StringJoiner(" AND ");
                for (int i = 0; i < key.columns().size(); i++) {
                    renamed.add(SqlNames.quote(key.referred().get(i)) + " AS corrosion_" + i);
                    conditions.add("corrosion_" + i + test.apply(key.columns().get(i)));
                }
                choices.add("(SELECT corrosion_" + key.columns().indexOf(column) + " FROM (SELECT " + renamed
                        + " FROM main." + SqlNames.quote(key.table()) + ") WHERE " + conditions + ")");
            }
        }
        return choices.toString();
    }
}
