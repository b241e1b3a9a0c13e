package dev.corrosion.sql;

import dev.corrosion.CorrosionException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;

/**
 * The numbers of a statement's parameters. {@code ?n} has the number n, a name keeps the number of its first occurrence,
 * and each other parameter gets the number after the highest so far. Immutable.
 *
 * <p>The factories throw a {@link CorrosionException} if the n of a {@code ?n} is no valid number.
 */
public final class ParameterNumbers {

    private final int[] numbers;
    private final List<String> names;
    private final int count;
    private final boolean positional;

    /** Numbers as SQLite does, for which {@code :a} and {@code @a} are two parameters. */
    public static ParameterNumbers ofSqlite(List<SqlToken> tokens) {
        return new ParameterNumbers(tokens, text -> text);
    }

    /** Numbers as a {@link dev.corrosion.Statement} does, which has one value for {@code :a} and {@code @a}. */
    public static ParameterNumbers ofStatement(List<SqlToken> tokens) {
        return new ParameterNumbers(tokens, ParameterNumbers::name);
    }

    private ParameterNumbers(List<SqlToken> tokens, UnaryOperator<String> identity) {
        numbers = new int[tokens.size()];
        List<String> written = new ArrayList<>();
        Map<String, Integer> known = new HashMap<>();
        int highest = 0;
        boolean unnamed = false;
        for (int i = 0; i < numbers.length; i++) {
            if (tokens.get(i).kind() != SqlToken.Kind.PARAMETER) {
                continue;
            }
            String text = tokens.get(i).text();
            int next = highest + 1;
            if (text.startsWith("?")) {
                unnamed = true;
                numbers[i] = text.length() == 1 ? next : parse(text);
            } else {
                numbers[i] = known.computeIfAbsent(identity.apply(text), added -> next);
                if (numbers[i] == next) {
                    written.add(text);
                }
            }
            highest = Math.max(highest, numbers[i]);
        }
        names = List.copyOf(written);
        count = highest;
        positional = unnamed;
    }

    private static int parse(String text) {
        try {
            int number = Integer.parseInt(name(text));
            if (number > 0) {
                return number;
            }
        } catch (NumberFormatException e) {
            // reported below, like a number that is out of range
        }
        throw new CorrosionException("invalid parameter " + text + "; numbers begin with ?1");
    }

    /** Returns the name of a parameter without its first character. */
    public static String name(String written) {
        return written.substring(1);
    }

    /** Returns the number of the parameter at the index of a token; 0 for other tokens. */
    public int at(int token) {
        return numbers[token];
    }

    /** Returns the highest number. */
    public int count() {
        return count;
    }

    /** Returns the named parameters as they are first written, in the order of their numbers. */
    public List<String> names() {
        return names;
    }

    /** Returns whether there are parameters with and without a name. */
    public boolean mixed() {
        return positional && !names.isEmpty();
    }
}
