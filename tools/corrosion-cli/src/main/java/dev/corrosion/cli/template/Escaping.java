package dev.corrosion.cli.template;

import io.pebbletemplates.pebble.extension.escaper.EscapingStrategy;
import java.nio.file.Path;
import java.util.Locale;
import java.util.regex.Pattern;
import tools.jackson.core.io.JsonStringEncoder;

/**
 * Escapes values by the type of the rendered file, so that they cannot end the place where they are written. In most
 * configuration files, a space, quotation mark, semicolon or line end would do so; there is no escape sequence that all of them
 * understand, so these characters are replaced.
 */
enum Escaping {
    /** HTML and XML; by the template engine. */
    HTML,
    /** Content of a JSON string. */
    JSON,
    /** Single word of a configuration file. */
    WORD;

    /** Everything except letters, digits and what occurs in addresses, paths, versions and patterns of hosts. */
    private static final Pattern UNSAFE = Pattern.compile("[^\\p{L}\\p{N}._:/@+=,~*\\[\\]-]");

    static Escaping of(Path target) {
        String name = target.toString().toLowerCase(Locale.ROOT);
        String type = name.substring(name.lastIndexOf('.') + 1);
        return switch (type) {
            case "html", "htm", "xml" -> HTML;
            case "json" -> JSON;
            default -> WORD;
        };
    }

    /** @param changed called for each value that loses characters */
    EscapingStrategy strategy(Runnable changed) {
        return switch (this) {
            case HTML -> text -> text;
            case JSON -> text -> String.valueOf(JsonStringEncoder.getInstance().quoteAsCharArray(text));
            case WORD -> text -> word(text, changed);
        };
    }

    private static String word(String text, Runnable changed) {
        String safe = UNSAFE.matcher(text).replaceAll("_");
        if (!safe.equals(text)) {
            changed.run();
        }
        return safe;
    }
}
