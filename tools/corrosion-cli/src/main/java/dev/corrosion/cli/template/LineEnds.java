package dev.corrosion.cli.template;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Decides which line ends that follow a tag are written; Pebble itself writes all or none. A line with text or a value keeps its
 * end, unless the template builds one line or value from several lines. The others are moved into their tags, which keeps the line
 * numbers of errors.
 */
final class LineEnds {

    private static final int DELIMITER = 2;
    private static final Pattern TAG = Pattern.compile("\\{[{#]|\\{%-?\\s*(\\w*)");
    private static final Pattern VERBATIM_END = Pattern.compile("\\{%-?\\s*(endverbatim)");
    private static final Pattern EMPTY_LINE_ENDS_LOOP = Pattern.compile("\n\n[ \t]*\\{%\\s*(endfor|else)\\b");
    private static final Pattern ENDS_MACRO =
            Pattern.compile("(\\s*\\{%\\s*endif\\s*%})*\\s*\\{%\\s*(else|elseif|endmacro)\\b");
    private static final Set<String> BLOCKS =
            Set.of("for", "if", "macro", "block", "filter", "autoescape", "verbatim", "cache", "parallel", "embed");

    private final String text;
    private final Deque<String> open = new ArrayDeque<>();

    /** Whether the current line has text or a value. */
    private boolean hasContent;

    /** Depth of the outermost open loop that continues the line at whose end it begins; 0 if there is none. */
    private int joiningDepth;

    private LineEnds(String text) {
        this.text = text;
    }

    /** Rewrites a template with LF as its line end, for an engine that writes all line ends. */
    static String apply(String template) {
        return new LineEnds(template).rewrite();
    }

    private String rewrite() {
        StringBuilder result = new StringBuilder(text);
        int position = 0;
        while (true) {
            Matcher tag = ("verbatim".equals(open.peek()) ? VERBATIM_END : TAG).matcher(text);
            int close = tag.find(position) ? findClose(tag.start()) : -1;
            if (close < 0) {
                return result.toString(); // the engine reports an unclosed tag
            }
            String before = text.substring(position, tag.start());
            int line = before.lastIndexOf('\n');
            hasContent = (hasContent && line < 0)
                    || !before.substring(line + 1).isBlank()
                    || tag.group().equals("{{");
            String name = tag.group(1) == null ? "" : tag.group(1);
            position = close + DELIMITER;
            boolean endsLine = text.startsWith("\n", position);
            track(name, endsLine);
            if (endsLine && text.charAt(close - 1) != '-' && !isWritten(name, tag.start(), position)) {
                result.replace(close, position + 1, "\n" + text.substring(close, position));
            }
        }
    }

    private void track(String name, boolean endsLine) {
        if (BLOCKS.contains(name)) {
            open.push(name);
            if (name.equals("for") && endsLine && hasContent && joiningDepth == 0) {
                joiningDepth = open.size();
            }
        } else if (name.startsWith("end") && open.poll() != null && open.size() < joiningDepth) {
            joiningDepth = 0;
        }
    }

    /** Returns whether the line end after the tag between these positions is written. */
    private boolean isWritten(String name, int start, int end) {
        boolean beginsBlock = BLOCKS.contains(name) || name.startsWith("else");
        boolean wholeFile = start == 0 && end + 1 == text.length();
        if (!hasContent || beginsBlock || wholeFile || joiningDepth > 0 || name.equals("endmacro")) {
            return false;
        }
        if (open.contains("for")) {
            return !follows(EMPTY_LINE_ENDS_LOOP, end);
        }
        return !(open.contains("macro") && follows(ENDS_MACRO, end));
    }

    private boolean follows(Pattern pattern, int position) {
        return pattern.matcher(text).region(position, text.length()).lookingAt();
    }

    /** Returns the position of the delimiter that closes a tag, or -1. Strings and maps may contain delimiters. */
    private int findClose(int start) {
        char kind = text.charAt(start + 1);
        if (kind == '#') {
            return text.indexOf("#}", start + DELIMITER);
        }
        String delimiter = kind == '%' ? "%}" : "}}";
        char quote = 0;
        int braces = 0;
        for (int i = start + DELIMITER; i < text.length(); i++) {
            char next = text.charAt(i);
            if (quote != 0) {
                if (next == '\\') {
                    i++;
                } else if (next == quote) {
                    quote = 0;
                }
            } else if (braces == 0 && text.startsWith(delimiter, i)) {
                return i;
            } else if (next == '"' || next == '\'') {
                quote = next;
            } else if (next == '{' || next == '}') {
                braces += next == '{' ? 1 : -1;
            }
        }
        return -1;
    }
}
