package dev.corrosion.store.sqlite;

import dev.corrosion.sql.SqlToken;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Upper bound of the wildcards in the patterns of LIKE and GLOB of one text. SQLite takes a frame for each {@code %} or {@code *}. */
final class PatternDepth {

    /** Most that fit into the 50 000 bytes that SQLite allows, since adjacent ones count as one. */
    private static final int MAX_WILDCARDS = 25_000;

    private static final int FRAME = 144;

    /** They add no wildcards to those of their arguments, except {@code replace} with its third. */
    private static final Set<String> FUNCTIONS =
            Set.of("lower", "upper", "concat", "trim", "coalesce", "ifnull", "cast", "replace");

    /** The name after them is no column. */
    private static final Set<String> NAMING = Set.of("as", "collate");

    /** Most wildcards of a pattern, without those of its parameters. */
    long wildcards;

    /** Most parameters of a pattern. */
    int parameters;

    // Of the present pattern. The depth counts its parentheses, and is negative between patterns.
    private int depth = -1;
    private long ownWildcards;
    private int ownParameters;
    private boolean afterOperand;
    private boolean replaces;

    // Of replace(), whose arguments after the first must be plain texts: the wildcards of the last one, and how many
    // more than before.
    private boolean afterReplacement;
    private long replaced;
    private long added;

    static int bytes(long wildcards) {
        return (int) Math.min(wildcards, MAX_WILDCARDS) * FRAME;
    }

    static long wildcardsOf(@Nullable Object value) {
        if (value instanceof String text) {
            return text.indexOf('%') < 0 && text.indexOf('*') < 0
                    ? 0
                    : text.chars().filter(c -> c == '%' || c == '*').count();
        }
        return value instanceof byte[] bytes ? bytes.length : 0;
    }

    /** Takes the next token, with its text and that of the token before it. Words are in lower case. */
    void add(SqlToken token, String text, String previous) {
        if (depth < 0) {
            boolean called = text.equals("(") && (previous.equals("\"like") || previous.equals("\"glob"));
            if (!called && !previous.equals("like") && !previous.equals("glob")) {
                return;
            }
            depth = 0;
            ownWildcards = 0;
            ownParameters = 0;
            afterOperand = false;
            replaces = false;
        }
        boolean word = token.kind() == SqlToken.Kind.WORD;
        boolean operand = true;
        boolean bounded = text.equals("(") || !FUNCTIONS.contains(previous);
        boolean replacement = replaces && previous.equals(",");
        if (depth == 0 && ("),;=".contains(text) || (word && afterOperand && !text.equals("collate")))) {
            depth = -1;
        } else if (token.kind() == SqlToken.Kind.LITERAL) {
            ownWildcards += text.charAt(0) == '\'' ? wildcardsOf(text) : text.length();
            bounded &= !replacement || text.charAt(0) == '\'';
            added = wildcardsOf(text) - replaced;
            replaced = replacement ? wildcardsOf(text) : 0;
        } else if (token.kind() == SqlToken.Kind.PARAMETER) {
            ownParameters++;
            bounded &= !replacement;
        } else if (word) {
            operand = !FUNCTIONS.contains(text);
            replaces |= text.equals("replace");
            bounded &= !replacement && (!operand || NAMING.contains(text) || NAMING.contains(previous));
            operand &= !NAMING.contains(text);
        } else {
            depth += text.equals("(") ? 1 : text.equals(")") ? -1 : 0;
            operand = text.equals(")");
            bounded &= !replacement && "(),|".contains(text);
            replaced = text.equals(",") ? replaced : 0;
        }
        bounded &= !afterReplacement || text.equals(",") || (text.equals(")") && added <= 0);
        afterReplacement = replacement;
        afterOperand = operand;
        wildcards = Math.max(wildcards, bounded ? ownWildcards : MAX_WILDCARDS);
        parameters = Math.max(parameters, ownParameters);
    }

    /** Ends the text, whose last word may be a column with the name of a function. */
    void end(String previous) {
        wildcards = depth >= 0 && FUNCTIONS.contains(previous) ? MAX_WILDCARDS : wildcards;
    }
}
