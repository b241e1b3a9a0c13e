package dev.corrosion;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Unresolved placeholder of a configuration file or template.
 *
 * @param name name of the variable, property or expression
 */
record Placeholder(String name) {

    /** Name as people write them; random text may also contain a dollar sign and a brace. */
    private static final String NAME = "(?:[A-Z][A-Z0-9_]{2,}+\\b|[A-Za-z][a-z]{2,}[\\w.\\[\\]-]*)";

    private static final String EXPRESSION = "[\\w.@'\"()\\[\\] |/-]*";

    /** The first group is the name. */
    private static final List<Pattern> FORMS = List.of(
            // Spring, shells, Compose, GitHub Actions
            Pattern.compile("^\\$\\{\\{?\\s*([\\w.\\[\\]-]+)[^}]*}}?$"),
            Pattern.compile("\\$\\{\\{?\\s*(" + NAME + ")\\s*(?:[:?+=][^}]*)?}"),
            // SpEL
            Pattern.compile("#\\{\\s*([@'\"(]?" + NAME + EXPRESSION + ")}"),
            // Helm, Ansible
            Pattern.compile("\\{\\{-?\\s*(\\.?" + NAME + EXPRESSION + "?)\\s*-?}}"),
            // Kubernetes, and commands of shells
            Pattern.compile("\\$\\(\\s*(" + NAME + "(?: " + EXPRESSION + ")?)\\)"),
            // Windows, Maven, and $NAME, which has no end mark: only text that looks like a name
            Pattern.compile("[$%]([A-Z_]*(?:SECRET|TOKEN|PASSW|CLUSTER|CORROSION)[A-Z0-9_]*)"),
            Pattern.compile("^(?:\\$|\\$env:|[%@!])([A-Z]{2,}\\d{0,2}|[a-z]{2,}\\d{0,2}(?:[._-][a-z]+)*)[%@!]?$"),
            Pattern.compile(
                    "^(?:\\$|\\$env:|[%@!])((?i)[\\w.-]*(?:secret|token|passw|cluster|corrosion)[\\w.-]*)[%@!]?$"));

    private static final Pattern VARIABLE = Pattern.compile("[A-Z_][A-Z0-9_]*");

    private static final Pattern PROPERTY = Pattern.compile("[A-Za-z][\\w-]*(?:\\.[\\w\\[\\]-]+)*");

    /** Returns the first placeholder in a text. */
    static Optional<Placeholder> find(String text) {
        return FORMS.stream()
                .map(form -> form.matcher(text))
                .filter(Matcher::find)
                .map(found -> new Placeholder(found.group(1)))
                .findFirst();
    }

    /**
     * Rejects an unresolved placeholder in a text that may legitimately contain dollar signs and similar characters.
     *
     * @param setting property that contains the text
     */
    static void refuse(String text, String setting) {
        if (text.contains("{")) {
            find(text).ifPresent(found -> {
                throw new IllegalArgumentException(setting + " " + found.problem());
            });
        }
    }

    /** Returns what is wrong with the property, and what to do. */
    String problem() {
        return "contains the unresolved placeholder " + name + ": " + remedy();
    }

    private String remedy() {
        if (VARIABLE.matcher(name).matches()) {
            return "set the environment variable " + name;
        }
        return PROPERTY.matcher(name).matches()
                ? "set " + name + ", or the environment variable " + variable(name)
                : "what should have done so has not run";
    }

    /** Returns the environment variable from which Spring Boot reads a property. */
    static String variable(String property) {
        return property.replace("-", "")
                .replaceAll("[.\\[\\]]+", "_")
                .replaceAll("_$", "")
                .toUpperCase(Locale.ROOT);
    }
}
