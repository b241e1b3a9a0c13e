package dev.corrosion.store.sqlite;

import dev.corrosion.CorrosionException;
import dev.corrosion.sql.CachedSql;
import dev.corrosion.sql.SqlNames;
import dev.corrosion.sql.SqlToken;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.Consumer;

/**
 * Upper bound of the native stack that SQLite needs for one text, without the objects that it names. The sizes are those of the driver's
 * library for Linux on x86-64, rounded up.
 */
final class SqlDepth {

    /** One level of an expression. */
    static final int OPERATOR = 1200;

    /** A call of a function, or a trigger. */
    static final int GROUP = 2000;

    /** One term of a compound SELECT, or one window. */
    private static final int TERM = 1500;

    private static final int SELECT = 2500;

    /** One level of a tree that is only copied, checked or freed, and the levels of a subquery in it. */
    static final int LEVEL = 256;

    private static final int GROUP_LEVELS = 3;

    /** SQLite refuses an expression that is deeper. */
    private static final int MAX_OPERATORS = 1000;

    /** For JSON with the 1000 levels that SQLite allows. */
    private static final int VALUES = 136 << 10;

    /** For a path or a patch of such JSON, and for a full-text search. */
    private static final int PATHS = 320 << 10;

    /** Characters of a path that needs no more than {@link #VALUES}. */
    private static final int SHORT_PATH = 400;

    /** The frames below those of a pattern. */
    private static final int MATCHING = 16 << 10;

    /** SQLite's parser refuses a deeper nesting before it compiles anything. */
    private static final int MAX_GROUPS = 10_000;

    /** Has room for a trigger that lists all columns of a table. */
    private static final int MAX_HEAD = 5000;

    private static final List<String> CONSTANTS = List.of("null", "true", "false");

    /** What stands in a pair of parentheses, between CASE and END, or outside of all. */
    private static final class Group {
        /** Whether it follows AS. Common table expressions and generated columns can form a chain of any length. */
        boolean named;

        boolean isCase;
        boolean joins;
        boolean windowed;
        boolean hasValues;

        /** Whether it has more than literals, parameters and operators. */
        boolean varies;

        /** Of a JSON function: 1 if all arguments after the first are paths, and 2 if every other one is. */
        int pathStep;

        long argument;
        long varyingChildren;
        long selects;
        long operators;

        // Of the present expression: its ANDs and ORs, the operators since the last of them, and the most between two.
        long junctions;
        long inOperand;
        long longestOperand;
        long openBetweens;

        long longestExpression;
        long children;
        long allChildren;
        long largestChild;
        long chain;
        long deepestChild;

        void operator(boolean junction) {
            operators++;
            junctions += junction ? 1 : 0;
            inOperand = junction ? 0 : inOperand + 1;
            longestOperand = Math.max(longestOperand, inOperand);
            longestExpression = Math.min(MAX_OPERATORS, Math.max(longestExpression, junctions + longestOperand));
        }

        void endExpression() {
            junctions = 0;
            inOperand = 0;
            longestOperand = 0;
        }

        long levels() {
            return GROUP_LEVELS + longestExpression + deepestChild;
        }

        long bytes(boolean isStatement) {
            // SQLite puts an expression in the place of its alias, and a subquery in the place of its columns. So a
            // path through a statement leads through at most two expressions and three children.
            long expressions = Math.min(operators, (isStatement ? 2 : 1) * longestExpression);
            // Of VALUES, a row that is not constant becomes a term, and so does the run of constant rows after it.
            long terms = hasValues ? Math.min(children, 2 * varyingChildren) * TERM : 0;
            // SQLite finds more rows constant than this class does, so long lists draw on the reserve of the stack.
            long rows = windowed ? children * TERM : Math.min(terms, Math.max(NativeStack.MAX / 2, terms / 3));
            return GROUP
                    + expressions * OPERATOR
                    + selects * SELECT
                    + rows
                    + Math.min(allChildren, (isStatement ? 3 : 1) * largestChild)
                    + chain;
        }
    }

    private final Deque<Group> outer = new ArrayDeque<>();
    private final Consumer<String> names;
    private final PatternDepth patterns = new PatternDepth();
    private Group group = new Group();
    private String previous = "";
    private int previousEnd;
    private boolean afterArrow;
    private boolean inHead;
    private long windows;

    /** The tokens of a CREATE or ALTER that say what it defines; otherwise empty. */
    final List<SqlToken> head = new ArrayList<>();

    /** Needed to compile the text. */
    long compiling;

    /** Needed to read the text as a part of the schema. */
    long loading;

    /** Needed for the values that its functions may get. */
    int running;

    /** Number of its columns, if it defines a table. */
    int commas;

    /** Most parameters in one pattern of LIKE or GLOB. */
    int patternParameters;

    boolean writes;

    /** Whether it has an AS before a parenthesis, as a generated column does. */
    boolean generates;

    /** Whether it may compile objects that it does not name. */
    boolean readsSchema;

    /** @param names receives, in lower case, all that may be the name of a table or view */
    SqlDepth(String sql, Consumer<String> names) {
        this.names = names;
        try {
            CachedSql.forEachToken(sql, this::add);
        } catch (CorrosionException e) {
            running = 0; // a quote is not closed, which SQLite reports
        }
        while (!outer.isEmpty()) {
            close();
        }
        compiling = group.bytes(true) + windows * TERM;
        loading = group.levels() * LEVEL;
        patterns.end(previous);
        running = Math.max(running, MATCHING + PatternDepth.bytes(patterns.wildcards));
        patternParameters = patterns.parameters;
    }

    private void add(SqlToken token) {
        String text = token.kind() == SqlToken.Kind.WORD ? SqlNames.lower(token.text()) : token.text();
        if (previous.isEmpty() ? text.equals("create") || text.equals("alter") : inHead) {
            head.add(token);
            inHead = !text.equals("(") && !text.equals("as") && !token.is("SELECT") && head.size() < MAX_HEAD;
        }
        patterns.add(token, text, previous);
        boolean inPath = group.pathStep > 0 && group.argument > 0 && (group.argument - 1) % group.pathStep == 0;
        if ((afterArrow && !text.equals(">")) || (inPath && !"),".contains(text))) {
            boolean isShort = token.kind() == SqlToken.Kind.NUMBER
                    || (token.kind() == SqlToken.Kind.LITERAL && text.length() <= SHORT_PATH);
            running = Math.max(running, isShort ? VALUES : PATHS);
            afterArrow = false;
        }
        group.varies = group.varies
                || token.kind() == SqlToken.Kind.QUOTED
                || (token.kind() == SqlToken.Kind.WORD && !CONSTANTS.contains(text));
        switch (token.kind()) {
            case WORD -> word(text);
            case QUOTED -> name(nameOf(token));
            case LITERAL -> {
                if (text.charAt(0) == '\'') { // SQLite takes a text for a name where it expects one
                    names.accept(nameOf(token));
                }
            }
            case SYMBOL -> symbol(text.charAt(0), token.start() == previousEnd);
            default -> {}
        }
        previous = token.kind() == SqlToken.Kind.QUOTED ? quoted(nameOf(token)) : text;
        previousEnd = token.end();
    }

    /** A name in quotes is no keyword, but may call a function. */
    private static String quoted(String name) {
        return name.equals("like") || name.equals("glob") || name.startsWith("json") ? '"' + name : "name";
    }

    static String nameOf(SqlToken token) {
        return SqlNames.lower(token.text().charAt(0) == '\'' ? SqlNames.textOf(token.text()) : token.name());
    }

    private void word(String word) {
        switch (word) {
            case "not", "is", "in", "isnull", "notnull" -> group.operator(false);
            case "like", "glob", "match", "regexp", "collate" -> group.operator(false);
            case "or" -> group.operator(group.openBetweens == 0);
            case "and" -> {
                group.operator(group.openBetweens == 0);
                group.openBetweens = Math.max(0, group.openBetweens - 1);
            }
            case "between" -> {
                group.operator(false);
                group.openBetweens++;
            }
            case "join" -> {
                group.operator(true);
                group.joins = true;
            }
            case "case" -> open().isCase = true;
            case "end" -> {
                if (group.isCase) {
                    close();
                }
            }
            case "when", "then", "else" -> {
                if (group.isCase) {
                    group.endExpression();
                }
            }
            case "where", "having" -> group.endExpression();
            case "select", "values" -> {
                group.selects++;
                group.hasValues |= word.equals("values");
                group.endExpression();
            }
            case "over" -> {
                group.windowed = true;
                windows++;
            }
            case "into", "update", "delete" -> writes = true;
            case "alter", "vacuum", "reindex", "analyze" -> readsSchema |= previous.isEmpty();
            default -> {}
        }
        name(word);
    }

    private void name(String name) {
        names.accept(name);
        switch (name) {
            case "integrity_check", "quick_check", "table_list", "optimize" ->
                readsSchema |= previous.equals("pragma") || previous.equals(".");
            case "match", "fts3", "fts4", "fts5", "json_patch", "jsonb_patch" -> running = PATHS;
            default -> {
                readsSchema |= name.startsWith("pragma_");
                running = Math.max(running, name.startsWith("json") ? VALUES : 0);
            }
        }
    }

    private void symbol(char symbol, boolean adjacent) {
        if (symbol == '(') {
            open().named = previous.equals("as") || previous.equals("materialized");
            generates |= group.named;
            if (previous.contains("json")) {
                group.pathStep = switch (previous.substring(previous.lastIndexOf('_') + 1)) {
                    case "set", "insert", "replace" -> 2;
                    case "array", "object" -> 0;
                    default -> 1;
                };
            }
        } else if (symbol == ')') {
            if (!outer.isEmpty()) {
                close();
            }
        } else if (symbol == ',') {
            group.endExpression();
            group.argument++;
            commas += outer.size() == 1 ? 1 : 0;
        } else if (symbol == '>' && adjacent && previous.equals("-")) {
            afterArrow = true;
        } else if (symbol != '.' && !(adjacent && "|<>=".indexOf(symbol) >= 0 && "|<>=!".contains(previous))) {
            group.operator(false);
        }
    }

    private Group open() {
        if (outer.size() < MAX_GROUPS) {
            outer.push(group);
            group = new Group();
        }
        return group;
    }

    private void close() {
        Group child = group;
        group = outer.pop();
        long bytes = child.bytes(child.selects > 0 || child.joins);
        group.windowed |= child.windowed;
        group.varies |= child.varies;
        group.varyingChildren += child.varies ? 1 : 0;
        group.children++;
        group.deepestChild = Math.max(group.deepestChild, child.levels());
        if (child.named) {
            group.chain += bytes + OPERATOR;
        } else {
            group.allChildren += bytes;
            group.largestChild = Math.max(group.largestChild, bytes);
        }
    }
}
