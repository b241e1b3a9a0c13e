package dev.corrosion.discovery.consul.filter;

import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;
import dev.corrosion.discovery.consul.filter.FilterComparison.Operator;
import dev.corrosion.discovery.consul.filter.FilterLexer.Kind;
import dev.corrosion.discovery.consul.filter.FilterLexer.Token;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.BiPredicate;

/** Parser for Consul's filter expressions. Limits the size of the result. */
public final class FilterParser {

    /** Maximum length of an expression in characters. */
    static final int MAX_LENGTH = 8192;

    /** Maximum number of comparisons in an expression. */
    static final int MAX_COMPARISONS = 256;

    /** Maximum nesting depth of parentheses and {@code not}. */
    static final int MAX_DEPTH = 32;

    /**
     * Maximum size of a compiled regular expression, in instructions. Matching may execute all of them for each
     * character, and counted repetitions are expanded.
     */
    private static final int MAX_PATTERN = 2000;

    /** Maximum sum of the {@link #sizeBound}s of a filter. */
    private static final int MAX_PATTERN_SIZES = 50_000;

    private static final Pattern REPETITION = Pattern.compile("\\{(?:\\d+,)?(\\d+),?\\}");

    private double patternSizes;

    private final List<Token> tokens;
    private final List<FilterComparison> comparisons = new ArrayList<>();
    private int index;
    private int depth;

    private FilterParser(List<Token> tokens) {
        this.tokens = tokens;
    }

    /** Parses an expression, or throws an {@link IllegalArgumentException} with the position of the error. */
    public static Filter parse(String text) {
        if (text.length() > MAX_LENGTH) {
            throw new IllegalArgumentException("The filter is too long; the maximum is " + MAX_LENGTH + " characters");
        }
        FilterParser parser = new FilterParser(FilterLexer.tokens(text));
        BiPredicate<Map<String, ?>, Map<String, ?>> predicate = parser.or();
        if (parser.peek().kind() != Kind.END) {
            throw parser.unexpected("'and' or 'or'");
        }
        return new Filter(predicate, parser.comparisons, Map.of());
    }

    private BiPredicate<Map<String, ?>, Map<String, ?>> or() {
        BiPredicate<Map<String, ?>, Map<String, ?>> left = and();
        while (take("or")) {
            left = left.or(and());
        }
        return left;
    }

    private BiPredicate<Map<String, ?>, Map<String, ?>> and() {
        BiPredicate<Map<String, ?>, Map<String, ?>> left = not();
        while (take("and")) {
            left = left.and(not());
        }
        return left;
    }

    private BiPredicate<Map<String, ?>, Map<String, ?>> not() {
        if (++depth > MAX_DEPTH) {
            throw syntaxError("more than " + MAX_DEPTH + " nested levels", peek().position());
        }
        BiPredicate<Map<String, ?>, Map<String, ?>> result;
        if (take("not")) {
            result = not().negate();
        } else if (take("(")) {
            result = or();
            require(")");
        } else {
            result = parseComparison()::test;
        }
        depth--;
        return result;
    }

    private FilterComparison parseComparison() {
        Token first = operand("a field such as Service.Tags");
        FilterComparison comparison = comparison(first);
        if (comparisons.size() >= MAX_COMPARISONS) {
            throw syntaxError("more than " + MAX_COMPARISONS + " comparisons", first.position());
        }
        comparisons.add(comparison);
        return comparison;
    }

    private FilterComparison comparison(Token first) {
        if (take("is")) {
            boolean negated = take("not");
            require("empty");
            return new FilterComparison(field(first), Operator.EMPTY, null, null, negated);
        }
        if (take("==")) {
            return new FilterComparison(field(first), Operator.EQUALS, value(), null, false);
        }
        if (take("!=")) {
            return new FilterComparison(field(first), Operator.EQUALS, value(), null, true);
        }
        boolean negated = take("not");
        if (take("in")) {
            return new FilterComparison(field(tokens.get(index++)), Operator.CONTAINS, first.text(), null, negated);
        }
        if (take("contains")) {
            return new FilterComparison(field(first), Operator.CONTAINS, value(), null, negated);
        }
        if (take("matches")) {
            return new FilterComparison(field(first), Operator.MATCHES, null, pattern(), negated);
        }
        throw unexpected("==, !=, in, contains, matches or 'is empty'");
    }

    private List<String> field(Token token) {
        if (token.kind() != Kind.PATH) {
            throw syntaxError("expected a field such as Service.Tags, found " + token.text(), token.position());
        }
        return token.path();
    }

    private String value() {
        return operand("a value").text();
    }

    private Token operand(String expected) {
        if (peek().kind() == Kind.SYMBOL || peek().kind() == Kind.END) {
            throw unexpected(expected);
        }
        return tokens.get(index++);
    }

    /** Estimates the size of a pattern from above. RE2/J unrolls nested repetitions, until the heap is full if need be. */
    private static double sizeBound(String pattern) {
        double size = pattern.length();
        var repetition = REPETITION.matcher(pattern);
        while (repetition.find()) {
            double count = Math.max(1, Double.parseDouble(repetition.group(1)));
            boolean mayBeGroup = repetition.start() > 0 && ")}?E".indexOf(pattern.charAt(repetition.start() - 1)) >= 0;
            size = mayBeGroup ? size * count : size + count;
        }
        return size;
    }

    /** Compiled with RE2, whose matching time is linear in the length of the text. */
    private Pattern pattern() {
        int position = peek().position();
        String text = value();
        patternSizes += sizeBound(text);
        if (patternSizes > MAX_PATTERN_SIZES) {
            throw syntaxError("the regular expression is too complex", position);
        }
        try {
            Pattern pattern = Pattern.compile(text);
            if (size(pattern) > MAX_PATTERN) {
                throw syntaxError("the regular expression is too complex", position);
            }
            return pattern;
        } catch (PatternSyntaxException e) {
            throw syntaxError(
                    "invalid regular expression '" + text + "' (RE2 syntax): " + e.getDescription(), position);
        }
    }

    private static double size(Pattern pattern) {
        try {
            return pattern.programSize();
        } catch (NoSuchMethodError e) { // the application has RE2/J 1.7 or older
            return sizeBound(pattern.pattern());
        }
    }

    private Token peek() {
        return tokens.get(index);
    }

    private boolean take(String word) {
        boolean is = peek().is(word);
        if (is) {
            index++;
        }
        return is;
    }

    private void require(String word) {
        if (!take(word)) {
            throw unexpected("'" + word + "'");
        }
    }

    private IllegalArgumentException unexpected(String expected) {
        return syntaxError("expected " + expected + ", found " + peek().text(), peek().position());
    }

    static IllegalArgumentException syntaxError(String problem, int position) {
        return new IllegalArgumentException("Invalid filter at character " + (position + 1) + ": " + problem);
    }
}
