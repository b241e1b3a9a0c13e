package dev.corrosion.cli.config;

import dev.corrosion.CorrosionException;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;

/**
 * Document of a configuration file.
 *
 * @param origin file and number of the document, for messages
 * @param profiles it applies if one of these is active, or always if there are none
 * @param settings keys and values by what is overridden as a whole: a list, or a property in any spelling
 */
record ConfigDocument(String origin, List<String> profiles, Map<String, Map<String, String>> settings) {

    private static final Pattern INDEX = Pattern.compile("\\[(\\d{1,9})]");
    private static final Pattern ON_PROFILE = Pattern.compile("spring\\.config\\.activate\\.onprofile(\\[\\d+])?");
    private static final Pattern PROFILE_LIST = Pattern.compile("[^!&()$]*|\\([^!&()$,]*\\)");

    /** @throws CorrosionException if the table cannot express the document */
    static ConfigDocument of(String origin, Map<String, String> properties) {
        Set<String> profiles = new LinkedHashSet<>();
        Map<String, String> values = new LinkedHashMap<>();
        properties.forEach((key, value) -> {
            if (ON_PROFILE.matcher(uniform(key)).matches()) {
                profiles.addAll(profiles(origin, value));
            } else {
                requireEffect(origin + ": ", key, value);
                values.put(key, value);
            }
        });
        return new ConfigDocument(origin, List.copyOf(profiles), settings(values));
    }

    private static List<String> profiles(String origin, String expression) {
        if (!PROFILE_LIST.matcher(expression.strip()).matches()) {
            throw new CorrosionException(origin + ": the table cannot express on-profile '" + expression
                    + "', since a row is for one profile or for all; list the profiles, as in 'dev, test'");
        }
        return Arrays.stream(expression.split("[,|()]"))
                .map(String::strip)
                .filter(name -> !name.isEmpty())
                .toList();
    }

    /** Refuses the keys that Spring Boot evaluates before the table is read. */
    static void requireEffect(String where, String key, String value) {
        String name = INDEX.matcher(uniform(key)).replaceAll("");
        String advice;
        if (isCondition(key)) {
            advice = "rows depend on profiles only; use a profile, with --profile";
        } else if (name.equals("spring.profiles")) {
            advice = "Spring Boot has replaced it by spring.config.activate.on-profile";
        } else if (name.matches("spring\\.profiles\\.(active|include|default|group[.\\[].*)")) {
            advice = "profiles are chosen before it is read; move the key to the application's own file";
        } else if (name.equals("spring.config.import") && !value.matches("((optional:)?corrosion:[^,;]*)?")) {
            advice = "rows cannot import anything; move the key to the application's own file";
        } else {
            return;
        }
        throw new CorrosionException(where + key + " does not work in the table: " + advice);
    }

    static boolean isCondition(String key) {
        return uniform(key).startsWith("spring.config.activate.");
    }

    private static Map<String, Map<String, String>> settings(Map<String, String> values) {
        Map<String, TreeSet<Integer>> indexes = new HashMap<>();
        for (String key : values.keySet()) {
            String name = uniform(key);
            INDEX.matcher(name).results().forEach(index -> indexes.computeIfAbsent(
                            name.substring(0, index.start()), list -> new TreeSet<>())
                    .add(Integer.valueOf(index.group(1))));
        }
        // Numbers with gaps are the keys of a map, such as pages[404].
        indexes.values().removeIf(numbers -> numbers.last() != numbers.size() - 1);
        Map<String, Map<String, String>> settings = new LinkedHashMap<>();
        values.forEach(
                (key, value) -> settings.computeIfAbsent(setting(key, indexes.keySet()), name -> new LinkedHashMap<>())
                        .put(key, value));
        return settings;
    }

    /** Returns the outermost of these lists that a key belongs to, or else its own name. */
    static String setting(String key, Set<String> lists) {
        String name = uniform(key);
        return INDEX.matcher(name)
                .results()
                .map(index -> name.substring(0, index.start()))
                .filter(lists::contains)
                .findFirst()
                .orElse(name);
    }

    /** Unlike Spring Boot's uniform name this keeps letters beyond ASCII, so that keys in other scripts stay distinct. */
    private static String uniform(String key) {
        StringBuilder name = new StringBuilder();
        boolean inBrackets = false;
        for (int i = 0; i < key.length(); i++) {
            char character = key.charAt(i);
            inBrackets = character == '[' || (inBrackets && character != ']');
            if (inBrackets) {
                name.append(character);
            } else if (character != '-' && character != '_') {
                name.append(Character.toLowerCase(character));
            }
        }
        return name.toString();
    }
}
