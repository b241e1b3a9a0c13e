package dev.corrosion.postgres.catalog;

import dev.corrosion.postgres.type.PgException;
import dev.corrosion.sql.SqlNames;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/** Names as written in PostgreSQL's SQL. */
public final class Identifiers {

    /** Keywords that need quotes as names, with their categories in {@code pg_get_keywords}. */
    static final Map<String, String> KEYWORDS = keywords();

    private Identifiers() {}

    private static Map<String, String> keywords() {
        Map<String, String> keywords = new TreeMap<>();
        for (String line : Resource.lines("keywords.txt")) {
            for (String word : line.substring(2).split(" ", -1)) {
                keywords.put(word, line.substring(0, 1));
            }
        }
        return Collections.unmodifiableMap(keywords);
    }

    /** Returns the name, in double quotes if it needs them. */
    public static String quote(String name) {
        boolean plain = !name.isEmpty() && !Character.isDigit(name.charAt(0)) && name.charAt(0) != '$';
        for (int i = 0; plain && i < name.length(); i++) {
            char c = name.charAt(i);
            plain = (c >= 'a' && c <= 'z') || (c >= '0' && c <= '9') || c == '_' || c == '$';
        }
        return plain && !KEYWORDS.containsKey(name) ? name : SqlNames.quote(name);
    }

    /**
     * Splits a name such as {@code public."Order items"} at its dots. Parts without quotes become lower case.
     *
     * @throws PgException if a quote is not closed or a part is empty
     */
    static List<String> parse(String text) {
        List<String> parts = new ArrayList<>();
        StringBuilder part = new StringBuilder();
        boolean quoted = false;
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c == '"' && quoted && i + 1 < text.length() && text.charAt(i + 1) == '"') {
                part.append('"');
                i++;
            } else if (c == '"') {
                quoted = !quoted;
            } else if (c == '.' && !quoted) {
                parts.add(part.toString());
                part.setLength(0);
            } else {
                part.append(quoted ? String.valueOf(c) : String.valueOf(c).toLowerCase(Locale.ROOT));
            }
        }
        parts.add(part.toString().strip());
        if (quoted || parts.contains("")) {
            throw new PgException("42602", "invalid name syntax: " + text);
        }
        return parts;
    }
}
