package dev.corrosion.config;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName.Form;

/** Properties and lists that rows of a higher rank have set, in any spelling. */
final class Overrides {

    private final Set<ConfigurationPropertyName> names = new HashSet<>();

    /** Adds a key. Only its first element replaces a list, so that a later element can be set alone. */
    void add(String key) {
        names.addAll(withLists(key, "0"::equals));
    }

    boolean covers(String key) {
        return withLists(key, element -> !element.isEmpty() && element.chars().allMatch(Character::isDigit)).stream()
                .anyMatch(names::contains);
    }

    private static List<ConfigurationPropertyName> withLists(String key, Predicate<String> isIndex) {
        ConfigurationPropertyName name = ConfigurationPropertyName.adapt(key, '.');
        int size = name.getNumberOfElements();
        return IntStream.rangeClosed(1, size)
                .filter(i -> i == size || isIndex.test(name.getElement(i, Form.ORIGINAL)))
                .mapToObj(name::chop)
                .toList();
    }
}
