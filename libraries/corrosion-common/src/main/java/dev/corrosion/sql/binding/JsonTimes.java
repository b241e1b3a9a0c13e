package dev.corrosion.sql.binding;

import dev.corrosion.sql.binding.Place.Trait;
import dev.corrosion.values.internal.TimeForms;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Gives the times in the JSON for {@code json_each(?)} their stored form, since they are compared with columns or written to them.
 * The JSON cannot tell a time from a text that looks like one, so they are looked up in the Java value.
 */
final class JsonTimes {

    private static final Pattern STRING = Pattern.compile("\"((?:[^\"\\\\]++|\\\\.)*+)\"(\\s*+:)?");
    private static final Pattern LIKE_TIME = Pattern.compile("PT-?\\d.*|(?:[\\d+-]+T)?\\d\\d:\\d\\d.*|\\+\\d+-.*");

    private final ParameterValues conversion;
    private final Set<String> properties = new HashSet<>();
    private final Set<Object> seen = Collections.newSetFromMap(new IdentityHashMap<>());
    private final Set<String> times = new HashSet<>();

    private JsonTimes(ParameterValues conversion) {
        this.conversion = conversion;
    }

    /** Returns the JSON of a parameter with the sortable forms of its times; null if it has none, or is not taken apart. */
    static @Nullable String sortable(ParameterValues conversion, Place place, Object value, String json) {
        if (!place.is(Trait.JSON_TABLE)) {
            return null;
        }
        JsonTimes found = new JsonTimes(conversion);
        if (found.readProperties(json)) {
            found.collect(value);
        }
        if (found.times.isEmpty()) {
            return null;
        }
        // In IN, a further element does no harm, and finds the rows in the old form.
        boolean both = place.is(Trait.JSON_LIST) && json.indexOf('{') < 0 && json.indexOf("[[") < 0;
        return STRING.matcher(json).replaceAll(string -> {
            boolean time = string.group(2) == null
                    && LIKE_TIME.matcher(string.group(1)).matches();
            String form = time ? TimeForms.converted(string.group(1)) : "";
            return Matcher.quoteReplacement(
                    found.times.contains(form)
                            ? (both ? string.group() + "," : "") + '"' + form + '"'
                            : string.group());
        });
    }

    /** Notes the names in the JSON, since other getters of a bean must not be called. Returns whether it may have a time. */
    private boolean readProperties(String json) {
        boolean any = false;
        for (Matcher string = STRING.matcher(json); string.find(); ) {
            if (string.group(2) == null) {
                any = any || LIKE_TIME.matcher(string.group(1)).matches();
            } else if (!string.group(1).isEmpty()) {
                properties.add(string.group(1));
            }
        }
        return any;
    }

    private void collect(@Nullable Object value) {
        if (value != null && ParameterValues.isStandard(value)) {
            Object plain = conversion.plain(value);
            if (plain != null && TimeForms.isTime(plain)) {
                times.add(TimeForms.sortable(plain));
            }
        } else if (value != null && seen.add(value)) {
            parts(value).forEach(this::collect);
        }
    }

    private Collection<? extends @Nullable Object> parts(Object value) {
        if (value instanceof Map<?, ?> map) {
            return map.values();
        } else if (value instanceof Record record) {
            return NamedValues.components(record);
        } else if (value instanceof Collection<?> elements) {
            return elements;
        } else if (value instanceof Object[] elements) {
            return Arrays.asList(elements);
        } else if (value instanceof Optional<?> optional) {
            return optional.stream().toList();
        }
        return NamedValues.of(value, properties).values();
    }
}
