package dev.corrosion.postgres.catalog;

import dev.corrosion.postgres.type.PgException;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import org.jspecify.annotations.Nullable;

/** Matches regular expressions of PostgreSQL. Keeps the last one, since a query usually compares many names with it. */
final class Patterns {

    /** Characters that a comparison may read, so that an expression with nested repetitions cannot block the session. */
    private static final int MAX_STEPS = 1_000_000;

    private @Nullable String lastText;
    private @Nullable Pattern last;

    boolean find(String text, String expression, boolean ignoreCase) {
        return pattern(expression, ignoreCase).matcher(new Limited(text)).find();
    }

    private Pattern pattern(String expression, boolean ignoreCase) {
        String key = (ignoreCase ? "i" : "c") + expression;
        Pattern pattern = last;
        if (pattern == null || !key.equals(lastText)) {
            try {
                pattern = Pattern.compile(
                        translate(expression), ignoreCase ? Pattern.CASE_INSENSITIVE | Pattern.UNICODE_CASE : 0);
            } catch (PatternSyntaxException e) {
                throw new PgException("2201B", "invalid regular expression: " + e.getDescription());
            }
            last = pattern;
            lastText = key;
        }
        return pattern;
    }

    /** Classes such as {@code [:alpha:]}, {@code \m} and {@code \M} are written differently in Java. */
    private static String translate(String expression) {
        return expression
                .replace("[:alpha:]", "\\p{IsAlphabetic}")
                .replace("[:digit:]", "\\d")
                .replace("[:alnum:]", "\\p{IsAlphabetic}\\d")
                .replace("[:space:]", "\\s")
                .replace("[:upper:]", "\\p{Lu}")
                .replace("[:lower:]", "\\p{Ll}")
                .replace("[:punct:]", "\\p{Punct}")
                .replace("\\m", "\\b(?=\\w)")
                .replace("\\M", "\\b(?<=\\w)");
    }

    /** Text that can be read a limited number of times. */
    private static final class Limited implements CharSequence {

        private final String text;
        private int steps;

        Limited(String text) {
            this.text = text;
        }

        @Override
        public char charAt(int index) {
            if (++steps > MAX_STEPS) {
                throw new PgException("54001", "the regular expression takes too long");
            }
            return text.charAt(index);
        }

        @Override
        public int length() {
            return text.length();
        }

        @Override
        public CharSequence subSequence(int start, int end) {
            return text.substring(start, end);
        }

        @Override
        public String toString() {
            return text;
        }
    }
}
