package dev.corrosion.store.sqlite.rewrite;

import dev.corrosion.sql.ParameterNumbers;
import dev.corrosion.sql.SqlNames;
import dev.corrosion.sql.SqlToken;
import dev.corrosion.sql.SqlToken.Kind;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The tokens of a text, a position in them, and replacements of parts. A replacement hides those within it. */
final class EditedSql {

    /** The text is not as expected, which SQLite will explain better. */
    static final class Unreadable extends RuntimeException {
        Unreadable() {
            super(null, null, false, false);
        }
    }

    private static final Pattern JOINED = Pattern.compile(
            "0[xX]\\w++|(?:\\d[\\d_]*+\\.?[\\d_]*+|\\.\\d[\\d_]*+)(?:[eE][+-]?\\d++)?|\\|\\||->>?|[<>=!]++");

    private record Edit(int last, String text) {}

    private record Alias(int first, String name) {}

    private final String sql;
    private final List<SqlToken> tokens;

    /** Keywords and symbols in upper case; empty for other tokens. */
    private final String[] words;

    private final NavigableMap<Integer, Edit> edits = new TreeMap<>();

    /** By the last token of their expressions. */
    private final Map<Integer, Alias> aliases = new HashMap<>();

    private @Nullable ParameterNumbers numbers;

    /** Index of the next token. */
    int at;

    /** Whether what a literal says may decide about a replacement, as it does if it is a name, a mark or a time. */
    boolean dependsOnTexts;

    EditedSql(String sql, List<SqlToken> split) {
        this.sql = sql;
        this.tokens = joined(sql, split);
        this.words = new String[tokens.size()];
        for (int i = 0; i < words.length; i++) {
            SqlToken token = tokens.get(i);
            boolean isWord = token.kind() == Kind.WORD || token.kind() == Kind.SYMBOL;
            words[i] = isWord ? token.text().toUpperCase(Locale.ROOT) : "";
        }
    }

    static Set<String> words(String list) {
        return Set.of(list.split(" ", -1));
    }

    /** The tokenizer splits numbers and operators at each symbol. */
    private static List<SqlToken> joined(String sql, List<SqlToken> split) {
        List<SqlToken> tokens = new ArrayList<>(split.size());
        Matcher match = JOINED.matcher(sql);
        int end = 0;
        for (SqlToken token : split) {
            if (token.start() < end || token.kind() == Kind.SEMICOLON) {
                continue;
            }
            char first = token.text().charAt(0);
            boolean mayJoin = token.kind() == Kind.NUMBER || ".|-<>=!".indexOf(first) >= 0;
            boolean joins =
                    mayJoin && match.region(token.start(), sql.length()).lookingAt() && match.end() > token.end();
            SqlToken whole = joins
                    ? new SqlToken(first == '.' ? Kind.NUMBER : token.kind(), match.group(), token.start())
                    : token;
            tokens.add(whole);
            end = whole.end();
        }
        return tokens;
    }

    int size() {
        return words.length;
    }

    SqlToken token(int index) {
        if (index >= size()) {
            throw new Unreadable();
        }
        return tokens.get(index);
    }

    String word(int index) {
        return index < size() ? words[index] : "";
    }

    String word() {
        return word(at);
    }

    boolean is(String word) {
        return word().equals(word);
    }

    boolean take(String word) {
        boolean found = is(word);
        at += found ? 1 : 0;
        return found;
    }

    boolean take(Set<String> any) {
        boolean found = any.contains(word());
        at += found ? 1 : 0;
        return found;
    }

    void expect(String word) {
        if (!take(word)) {
            throw new Unreadable();
        }
    }

    /** Returns whether the next token can be a name. SQLite accepts a text as one. */
    boolean hasName() {
        Kind kind = at < size() ? token(at).kind() : Kind.SYMBOL;
        return kind == Kind.WORD || kind == Kind.QUOTED || kind == Kind.LITERAL;
    }

    /** Takes a name, and returns it in lower case. */
    String name() {
        return SqlNames.lower(spelledName());
    }

    private String spelledName() {
        if (!hasName()) {
            throw new Unreadable();
        }
        SqlToken token = token(at++);
        dependsOnTexts |= token.kind() == Kind.LITERAL;
        return token.kind() == Kind.LITERAL ? SqlNames.textOf(token.text()) : token.name();
    }

    /** Takes names in parentheses, if there are any. */
    List<String> names() {
        return spelledNames().stream().map(SqlNames::lower).toList();
    }

    /** Like {@link #names}, in the case in which they are written. */
    List<String> spelledNames() {
        List<String> names = new ArrayList<>();
        if (take("(")) {
            do {
                names.add(spelledName());
            } while (take(","));
            expect(")");
        }
        return names;
    }

    /** Returns the index of the next of these words outside parentheses, or of the end of the present ones. */
    int find(Set<String> any) {
        int index = at;
        for (int depth = 0; index < size(); index++) {
            depth += words[index].equals("(") ? 1 : words[index].equals(")") ? -1 : 0;
            boolean operator = words[index].equals("FROM") && words[index - 1].equals("DISTINCT");
            if (depth < 0 || (depth == 0 && !operator && any.contains(words[index]))) {
                break;
            }
        }
        return index;
    }

    void replace(int first, int last, String text) {
        edits.put(first, new Edit(last, text));
    }

    /** Names a column of a result, which SQLite would name after its replacement. */
    void alias(int first, int last, String name) {
        aliases.put(last, new Alias(first, name));
    }

    boolean isEdited(int first, int last) {
        Integer next = edits.ceilingKey(first);
        return next != null && next <= last;
    }

    String original(int first, int last) {
        return sql.substring(token(first).start(), token(last).end());
    }

    /** Returns a part with its replacements. Its parameters have numbers, so that it may be repeated. */
    String text(int first, int last) {
        StringBuilder text = new StringBuilder();
        Map.Entry<Integer, Edit> next = edits.ceilingEntry(first);
        for (int i = first; i <= last; i++) {
            if (i > first) {
                text.append(sql, /* start= */ token(i - 1).end(), /* end= */ token(i).start());
            }
            int start = i;
            if (next != null && next.getKey() == i) {
                // A keyword may touch what is replaced, as in SELECT(a)/2.
                boolean touches = i > first && Character.isLetterOrDigit(text.charAt(text.length() - 1));
                text.append(touches ? " " : "").append(next.getValue().text());
                i = next.getValue().last();
                next = edits.higherEntry(i);
            } else {
                text.append(token(i).text().equals("?") ? "?" + numbers().at(i) : token(i).text());
            }
            Alias alias = aliases.get(i);
            if (alias != null && first < alias.first() && start >= alias.first()) {
                text.append(" AS ").append(SqlNames.quote(alias.name()));
            }
        }
        return text.toString();
    }

    ParameterNumbers numbers() {
        if (numbers == null) {
            numbers = ParameterNumbers.ofSqlite(tokens);
        }
        return numbers;
    }
}
