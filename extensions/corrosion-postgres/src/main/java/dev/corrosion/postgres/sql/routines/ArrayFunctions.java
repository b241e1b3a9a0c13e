package dev.corrosion.postgres.sql.routines;

import static dev.corrosion.postgres.type.PgType.BOOL;
import static dev.corrosion.postgres.type.PgType.BYTEA;
import static dev.corrosion.postgres.type.PgType.JSON;

import dev.corrosion.postgres.sql.routines.Routine.Arguments;
import dev.corrosion.postgres.type.JsonArray;
import dev.corrosion.postgres.type.PgType;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Operators and functions of arrays with one dimension, and of lists of arguments. */
final class ArrayFunctions {
    private ArrayFunctions() {}

    static void addTo(Routines table) {
        for (PgType type : Lists.concat(Values.SCALARS, List.of(PgType.UNKNOWN))) {
            if (type != JSON) {
                table.of(type).java("greatest(T...) T?", a -> extreme(type, a.all(), 1));
                table.of(type).java("least(T...) T?", a -> extreme(type, a.all(), -1));
            }
            if (type != BYTEA && type != PgType.UNKNOWN) {
                shapes(table.of(type), type);
                contents(table.of(type), type);
            }
        }
        table.java("string_to_array(text,text) text[]?", ArrayFunctions::split);
        table.java("string_to_array(text,text,text) text[]?", ArrayFunctions::split);
        table.java(
                "$join(text[],text) text",
                a -> a.list(0).stream().allMatch(Objects::isNull) ? null : TextFunctions.join(a.list(0), a.text(1)));
        table.java("$any(unknown,unknown,text) bool?", a -> quantified(PgType.UNKNOWN, a, true));
        table.java("$all(unknown,unknown,text) bool?", a -> quantified(PgType.UNKNOWN, a, false));
        table.sql("$brackets(text) text", "('['||#1||']')");
        table.sql("$item(unknown) text", "json_quote(#1)");
        table.sql("$pair(unknown,int8) record", "json_object('x',#1,'n',#2)");
        table.sql("$field(record,text) unknown", "(#1->>#2)");
    }

    private static void shapes(Routines t, PgType type) {
        t.java("$array(T...) T[]?", Arguments::all);
        t.java("$item(T) text?", a -> Values.item(type, a.find(0)));
        t.java(
                "$pad(T[],int4) T[]?",
                a -> a.find(1) == null
                        ? null
                        : Arrays.asList(Arrays.copyOf(a.list(0).toArray(), Values.sized(a.whole(1)))));
        t.java("[](T[],int8,int4) T", a -> at(a.list(0), a.whole(1) - a.whole(2)));
        t.sql("cardinality(T[]) int4", "json_array_length(#1)");
        t.sql("array_length array_upper(T[],int4) int4", "iif(#2=1,nullif(json_array_length(#1),0),NULL)");
        t.sql("array_ndims(T[]) int4", "iif(json_array_length(#1),1,NULL)");
        t.sql("array_lower(T[],int4) int4", "iif(#2=1 AND json_array_length(#1),1,NULL)");
        t.java("generate_subscripts(T[],int4,int4) int4[]", a -> IntStream.range(
                        0, a.whole(1) == 1 ? a.list(0).size() : 0)
                .mapToObj(i -> i + a.whole(2))
                .toList());
        t.java("|| array_cat(T[],T[]) T[]?", a -> a.find(0) == null ? a.find(1) : Lists.concat(a.list(0), a.list(1)));
        t.java("|| array_append(T[],T) T[]?", a -> Lists.concat(a.list(0), Collections.singletonList(a.find(1))));
        t.java("|| array_prepend(T,T[]) T[]?", a -> Lists.concat(Collections.singletonList(a.find(0)), a.list(1)));
    }

    private static void contents(Routines t, PgType type) {
        t.java("array_to_string(T[],text,zone) text", a -> TextFunctions.join(printed(type, a), a.text(1)));
        t.java(
                "array_to_string(T[],text,text,zone) text?",
                a -> a.find(0) == null || a.find(1) == null
                        ? null
                        : TextFunctions.join(
                                printed(type, a).stream()
                                        .map(item -> item == null ? a.find(2) : item)
                                        .toList(),
                                a.text(1)));
        t.java("::(T[],zone) text[]", a -> type == BOOL ? a.list(0) : printed(type, a));
        t.java(
                "::(text[],zone) T[]",
                a -> map(a.list(0), item -> Values.read(type, Values.parse(type, (String) item, a.zone()))));
        t.java(
                "array_remove(T[],T) T[]?",
                a -> a.find(0) == null
                        ? null
                        : a.list(0).stream()
                                .filter(item -> Values.compare(type, item, a.find(1)) != 0)
                                .toList());
        t.java("array_position(T[],T) int4?", a -> {
            long before = a.list(0).stream()
                    .takeWhile(item -> Values.compare(type, item, a.find(1)) != 0)
                    .count();
            return before == a.list(0).size() ? null : before + 1;
        });
        t.java("$distinct(T[]) T[]", a -> a.list(0).stream()
                .filter(new TreeSet<Object>((x, y) -> Values.compare(type, x, y))::add)
                .toList());
        t.java("$any(T,T[],text) bool?", a -> quantified(type, a, true));
        t.java("$all(T,T[],text) bool?", a -> quantified(type, a, false));
    }

    private static @Nullable Object split(Arguments a) {
        if (a.find(0) == null) {
            return null;
        }
        List<String> parts = a.find(1) == null || a.text(0).isEmpty()
                ? a.text(0).codePoints().mapToObj(Character::toString).toList()
                : TextFunctions.split(a.text(0), a.text(1));
        return parts.stream().map(part -> part.equals(a.find(2)) ? null : part).toList();
    }

    static @Nullable Object at(List<?> items, long index) {
        return index < 0 || index >= items.size() ? null : items.get((int) index);
    }

    /** Converts the elements that are not null. */
    static List<?> map(List<?> items, UnaryOperator<Object> conversion) {
        return items.stream()
                .map(item -> item == null ? null : conversion.apply(item))
                .toList();
    }

    private static List<?> printed(PgType type, Arguments a) {
        return map(a.list(0), item -> Values.print(type, item, a.zone()));
    }

    private static @Nullable Object extreme(PgType type, List<?> values, int sign) {
        return values.stream()
                .filter(Objects::nonNull)
                .max((x, y) -> sign * Values.compare(type, x, y))
                .orElse(null);
    }

    /** One comparison with the deciding result is enough; without one, a null makes the result null. */
    private static @Nullable Boolean quantified(PgType type, Arguments a, boolean deciding) {
        Object value = a.find(0);
        boolean unknown = a.raw().get(1) == null;
        List<?> items = type == PgType.UNKNOWN && !unknown ? JsonArray.parse(a.text(1)) : a.list(1);
        for (Object item : items) {
            if (value == null || item == null) {
                unknown = true;
            } else if ((a.text(2).indexOf("<=>".charAt(1 + Integer.signum(Values.compare(type, value, item)))) >= 0)
                    == deciding) {
                return deciding;
            }
        }
        return unknown ? null : !deciding;
    }
}
