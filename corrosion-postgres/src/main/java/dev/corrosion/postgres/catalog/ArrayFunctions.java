package dev.corrosion.postgres.catalog;

import static dev.corrosion.postgres.catalog.CatalogFunction.strict;

import dev.corrosion.postgres.catalog.CatalogFunction.Arguments;
import dev.corrosion.postgres.type.JsonArray;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Functions for arrays, which are JSON texts. */
final class ArrayFunctions {

    private ArrayFunctions() {}

    static void addTo(Map<String, CatalogFunction> functions) {
        functions.put("array_to_string", ArrayFunctions::join);
        functions.put("string_to_array", ArrayFunctions::split);
        for (String name : List.of("array_length", "array_upper")) {
            functions.put(
                    name,
                    strict(arguments ->
                            ofDimension(arguments, array(arguments, 0).size())));
        }
        functions.put("array_lower", strict(arguments -> ofDimension(arguments, 1)));
        functions.put("array_ndims", strict(arguments -> array(arguments, 0).isEmpty() ? null : 1));
        functions.put("cardinality", strict(arguments -> array(arguments, 0).size()));
        functions.put("array_position", ArrayFunctions::position);
        functions.put("array_cat", arguments -> concatenate(arguments, true, true));
        functions.put("array_append", arguments -> concatenate(arguments, true, false));
        functions.put("array_prepend", arguments -> concatenate(arguments, false, true));
        functions.put("array_remove", ArrayFunctions::remove);
    }

    private static List<@Nullable Object> array(Arguments arguments, int index) {
        return JsonArray.parse(arguments.text(index));
    }

    private static @Nullable Object ofDimension(Arguments arguments, int value) {
        return arguments.number(1) == 1 && !array(arguments, 0).isEmpty() ? value : null;
    }

    private static @Nullable Object join(Arguments arguments) {
        if (arguments.get(0) == null || arguments.get(1) == null) {
            return null;
        }
        Object forNull = arguments.get(2);
        return array(arguments, 0).stream()
                .map(value -> value == null ? forNull : value)
                .filter(Objects::nonNull)
                .map(String::valueOf)
                .collect(Collectors.joining(arguments.text(1)));
    }

    private static @Nullable Object split(Arguments arguments) {
        if (arguments.get(0) == null) {
            return null;
        }
        String text = arguments.text(0);
        String[] parts = text.isEmpty()
                ? new String[0]
                : arguments.get(1) == null
                        ? text.codePoints().mapToObj(Character::toString).toArray(String[]::new)
                        : arguments.text(1).isEmpty()
                                ? new String[] {text}
                                : text.split(Pattern.quote(arguments.text(1)), -1);
        List<@Nullable Object> values = new ArrayList<>();
        for (String part : parts) {
            values.add(part.equals(arguments.get(2)) ? null : part);
        }
        return JsonArray.write(values);
    }

    private static @Nullable Object position(Arguments arguments) {
        if (arguments.get(0) == null) {
            return null;
        }
        int index = array(arguments, 0).indexOf(arguments.get(1));
        return index < 0 ? null : index + 1;
    }

    private static @Nullable Object concatenate(Arguments arguments, boolean firstIsArray, boolean secondIsArray) {
        List<@Nullable Object> values = new ArrayList<>();
        add(values, arguments, 0, firstIsArray);
        add(values, arguments, 1, secondIsArray);
        return JsonArray.write(values);
    }

    private static void add(List<@Nullable Object> values, Arguments arguments, int index, boolean isArray) {
        if (!isArray) {
            values.add(arguments.get(index));
        } else if (arguments.get(index) != null) {
            values.addAll(array(arguments, index));
        }
    }

    private static @Nullable Object remove(Arguments arguments) {
        if (arguments.get(0) == null) {
            return null;
        }
        List<@Nullable Object> values = new ArrayList<>(array(arguments, 0));
        values.removeIf(value -> Objects.equals(value, arguments.get(1)));
        return JsonArray.write(values);
    }
}
