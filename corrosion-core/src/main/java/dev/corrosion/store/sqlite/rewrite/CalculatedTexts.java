package dev.corrosion.store.sqlite.rewrite;

import dev.corrosion.sql.TimeType;
import dev.corrosion.sql.syntax.Expr;
import dev.corrosion.sql.syntax.Operator;
import dev.corrosion.store.sqlite.rewrite.TypedSql.Reference;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/** Recognizes the texts of times that a statement calculates. Their form is not that in which a column stores the same literal. */
final class CalculatedTexts {

    private static final Pattern FORMAT = Pattern.compile("'(%Y-%m-%d|%F)[ T](%H:|\\d\\d:|%T|%R).*'");

    /** What follows a date. */
    private static final Pattern TIME_OF_DAY = Pattern.compile("'( |T|[ T]\\d\\d:\\d\\d.*)'");

    private static final String SORTABLE = "'*T*." + "[0-9]".repeat(9) + "'";

    private final TypedSql sql;
    private final TimeValues times;

    CalculatedTexts(TypedSql sql, TimeValues times) {
        this.sql = sql;
        this.times = times;
    }

    /** Returns whether {@code strftime} or {@code ||} makes a date with a time. */
    boolean isDateTime(Expr value) {
        return times.origins(value.bare()).stream()
                .anyMatch(origin -> FORMAT.matcher(times.format(origin)).matches() || appendsTime(origin));
    }

    private boolean appendsTime(Expr value) {
        if (!(value instanceof Expr.Binary joined) || joined.operator() != Operator.CONCATENATE) {
            return false;
        }
        String literal = sql.literal(joined.right());
        return (literal != null && TIME_OF_DAY.matcher(literal).matches()) || appendsTime(joined.left());
    }

    /** Returns whether one of these is an element that {@code json_each} returns. */
    boolean hasElement(List<Expr> values) {
        return values.stream()
                .flatMap(value -> times.origins(value.bare()).stream())
                .anyMatch(this::isElement);
    }

    private boolean isElement(Expr value) {
        Reference column = sql.references.get(value);
        return column != null
                && "json_each".equals(column.table())
                && column.column().name().equals("value");
    }

    /** Returns a JSON array of the forms of an element. A list of Java times has the sortable form, and needs no call for each. */
    static String formsOfElement(String element) {
        return "iif(rtrim(" + element + ", 'Z') GLOB " + SORTABLE + ", json_array(" + element + "), json_insert("
                + TimeRoutines.FORMS + "(" + element + "), '$[#]', " + element + "))";
    }

    /** Returns whether a value is only a result of SQLite's {@code date}, which is a text also where it has a name. */
    boolean isDay(Expr value) {
        ValueType type = sql.type(value);
        return type.time() == TimeType.DATE
                && type.origins().equals(Set.of(ValueType.CALCULATED))
                && times.origins(value.bare()).stream().noneMatch(origin -> origin.has(Expr.Cast.class));
    }
}
