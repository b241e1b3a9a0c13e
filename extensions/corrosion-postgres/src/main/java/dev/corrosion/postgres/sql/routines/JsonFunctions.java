package dev.corrosion.postgres.sql.routines;

import static dev.corrosion.postgres.type.PgType.JSON;
import static dev.corrosion.postgres.type.PgType.JSONB;

import dev.corrosion.postgres.sql.routines.Routine.Arguments;
import dev.corrosion.postgres.type.PgException;
import dev.corrosion.postgres.type.PgType;
import java.time.ZoneId;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Operators and functions of jsonb, and of json, whose values keep the text in which they were written. */
final class JsonFunctions {
    private JsonFunctions() {}

    static void addTo(Routines table) {
        for (PgType type : List.of(JSONB, JSON)) {
            Routines t = table.of(type);
            String name = type.shortName();
            for (String key : List.of("text", "int4")) {
                t.java("->(T," + key + ") T", a -> part(type, a));
                t.java("->>(T," + key + ") text", a -> text(type, part(type, a)));
            }
            t.java("#>(T,text[]) T", a -> path(type, a));
            t.java("#>>(T,text[]) text", a -> text(type, path(type, a)));
            t.java(name + "_typeof(T) text", a -> Json.kind(open(type, a.get(0))));
            t.java(name + "_array_length(T) int4", a -> elements(type, a).size());
            t.java(name + "_array_elements(T) T[]", a -> elements(type, a));
            t.java(name + "_array_elements_text(T) text[]", a -> elements(type, a).stream()
                    .map(item -> text(type, item))
                    .toList());
        }
        table.java("||(jsonb,jsonb) jsonb", a -> concatenated(a.get(0), a.get(1)));
        for (PgType type : Values.SCALARS) {
            table.of(type).java("to_json(T,zone) json", a -> json(type, a.get(0), a.zone()));
            table.of(type)
                    .java(
                            "to_json(T[],zone) json",
                            a -> array(ArrayFunctions.map(a.list(0), item -> json(type, item, a.zone())), ","));
        }
        table.sql("to_json(unknown) json", "nullif(json_quote(#1),'null')");
        table.sql("json_build_array() json", "'[]'");
        table.sql("json_build_object() json", "'{}'");
        table.java("json_build_array(json...) json?", a -> array(a.all(), ", "));
        table.java("json_build_object(json...) json?", a -> '{' + members(a) + '}');
        table.java("$member(json,json) text?", JsonFunctions::members);
        table.java("$spaced(json) json", a -> array(elements(JSON, a), ", "));
        table.sql("$braces(text) json", "('{ '||#1||' }')");
    }

    private static Object open(PgType type, Object value) {
        return type == JSON ? Json.parse((String) value, false) : value;
    }

    private static @Nullable Object part(PgType type, Arguments a) {
        Object value = open(type, a.get(0));
        // jsonb takes a scalar for an array of one element here
        return step(type == JSONB && !(value instanceof Map) ? listed(value) : value, a.get(1));
    }

    private static @Nullable Object step(Object value, Object key) {
        if (value instanceof List<?> items && key instanceof Long index) {
            return ArrayFunctions.at(items, index < 0 ? index + items.size() : index);
        }
        return value instanceof Map<?, ?> members && key instanceof String ? members.get(key) : null;
    }

    private static @Nullable Object path(PgType type, Arguments a) {
        Object value = a.get(0);
        for (Object key : a.list(1)) {
            if (value == null || key == null) {
                return null;
            }
            Object open = open(type, value);
            value = step(
                    open,
                    open instanceof List && key.toString().matches("[+-]?\\d{1,9}")
                            ? Long.valueOf(key.toString())
                            : key);
        }
        return value;
    }

    private static @Nullable Object text(PgType type, @Nullable Object value) {
        Object open = value == null ? Json.NULL : open(type, value);
        return open.equals(Json.NULL) ? null : open instanceof String ? open : Values.write(type, value);
    }

    private static List<?> elements(PgType type, Arguments a) {
        if (open(type, a.get(0)) instanceof List<?> items) {
            return items;
        }
        throw new PgException("22023", a.routine().name() + " needs an array");
    }

    private static List<?> listed(Object value) {
        return value instanceof List<?> items ? items : List.of(value);
    }

    private static Object concatenated(Object first, Object second) {
        if (first instanceof Map<?, ?> left && second instanceof Map<?, ?> right) {
            Map<Object, Object> both = Json.object();
            both.putAll(left);
            both.putAll(right);
            return both;
        }
        return Lists.concat(listed(first), listed(second));
    }

    private static String json(PgType type, Object value, ZoneId zone) {
        String text = Values.print(type, value, zone);
        return switch (type) {
            case BOOL -> value.toString();
            case JSON, JSONB -> text;
            case TIMESTAMP, TIMESTAMPTZ -> Json.text(text.replace(' ', 'T').replaceFirst("[+-]\\d\\d$", "$0:00"));
            default -> value instanceof Number && !text.endsWith("Infinity") ? text : Json.text(text);
        };
    }

    private static String array(List<?> items, String separator) {
        return items.stream().map(String::valueOf).collect(Collectors.joining(separator, "[", "]"));
    }

    private static String members(Arguments a) {
        Errors.require(a.size() % 2 == 0, "22023", "an object needs pairs of a key and a value");
        StringJoiner members = new StringJoiner(", ");
        for (int i = 0; i < a.size(); i += 2) {
            Errors.require(
                    a.find(i) != null
                            && !a.text(i).startsWith("[")
                            && !a.text(i).startsWith("{"),
                    "22023",
                    "a key must not be null, an array or an object");
            members.add((a.text(i).startsWith("\"") ? a.text(i) : Json.text(a.text(i))) + " : " + a.find(i + 1));
        }
        return members.toString();
    }
}
