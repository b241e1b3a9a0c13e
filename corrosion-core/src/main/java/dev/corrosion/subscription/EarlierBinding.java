package dev.corrosion.subscription;

import dev.corrosion.query.Evaluation;
import dev.corrosion.sql.SqlNames;
import dev.corrosion.sql.SqlToken;
import dev.corrosion.sql.SqlToken.Kind;
import dev.corrosion.sql.SqlTokenizer;
import dev.corrosion.values.internal.TimeForms;
import java.math.BigDecimal;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Recognizes a durable query that an earlier release has stored. The journal has only the SQL that results from binding the
 * parameters, which was another for times and decimals. So two queries are compared by what no binding changes: their columns,
 * names and values.
 */
final class EarlierBinding {

    /** What release 3269f15c did not write. */
    private static final Pattern MARK = Pattern.compile("'corrosion:|DECIMAL_REAL");

    /** The releases after it differ in where they write these. */
    private static final Pattern ADDITION = Pattern.compile("'corrosion:\\w+|CAST\\(|IN \\(");

    private static final Pattern DECIMAL = Pattern.compile("CAST\\(\\?\\d+ AS ");
    private static final Pattern NUMBER = Pattern.compile("-?\\d+(\\.\\d+)?(E[+-]?\\d{1,9})?");
    private static final Pattern QUOTED_TIME = Pattern.compile("\"([\\dP][^\"]*)\"");

    /** The words and constants that either binding may add. */
    private static final Set<String> ADDED = Set.of(("and or not in is null between glob case when then else end as int"
                    + " integer real numeric decimal_real text select from where corrosion_place '0.:Z' 'Z' 1 16")
            .split(" ", -1));

    private EarlierBinding() {}

    /** Returns whether a stored query is this query, as an earlier release has bound it. */
    static boolean isSame(Evaluation stored, Evaluation query) {
        if (additions(stored).equals(additions(query))) {
            return !MARK.matcher(stored.sql()).find() && isExpanded(stored, query);
        }
        return isExpanded(stored, query) || isExpanded(query, stored);
    }

    private static List<String> additions(Evaluation query) {
        return ADDITION.matcher(query.sql()).results().map(MatchResult::group).toList();
    }

    /** Returns whether a query has all that another has, and only adds forms and comparisons for its decimals and times. */
    private static boolean isExpanded(Evaluation brief, Evaluation expanded) {
        boolean affected = MARK.matcher(expanded.sql()).find()
                || DECIMAL.matcher(expanded.sql()).find()
                || expanded.parameters().stream()
                        .anyMatch(value -> isTime(value) || (value instanceof String text && TimeForms.isDay(text)))
                || brief.parameters().stream().anyMatch(EarlierBinding::hasOldTime);
        Set<Object> given = values(brief);
        Set<Object> all = values(expanded);
        return affected
                && columns(brief).equals(columns(expanded))
                && tokens(brief, Kind.WORD, Kind.QUOTED).equals(tokens(expanded, Kind.WORD, Kind.QUOTED))
                && tokens(expanded, Kind.LITERAL, Kind.NUMBER).containsAll(tokens(brief, Kind.LITERAL, Kind.NUMBER))
                && all.containsAll(given)
                // A time brings its other forms, some of which are in another zone.
                && all.stream().allMatch(value -> given.contains(value) || isTime(value));
    }

    private static boolean hasOldTime(@Nullable Object value) {
        return value instanceof String text && !text.equals(sortable(text));
    }

    private static boolean isTime(@Nullable Object value) {
        return value instanceof String text && TimeForms.parse(text) != null;
    }

    /** A column without an alias is named after its SQL. */
    private static List<String> columns(Evaluation query) {
        return query.analysis().columns().stream()
                .map(name -> name.contains("?") ? "?" : name)
                .toList();
    }

    /** Returns the different tokens of two kinds, without the names of functions. */
    private static Set<String> tokens(Evaluation query, Kind one, Kind other) {
        List<SqlToken> all = SqlTokenizer.tokenize(query.sql());
        Set<String> found = new HashSet<>();
        for (int i = 0; i < all.size(); i++) {
            SqlToken token = all.get(i);
            boolean call = token.kind() == Kind.WORD
                    && i + 1 < all.size()
                    && all.get(i + 1).is("(");
            boolean label = token.kind() == Kind.QUOTED && token.text().contains("?");
            if ((token.kind() == one || token.kind() == other) && !call && !label) {
                found.add(token.kind() == Kind.WORD ? SqlNames.lower(token.text()) : token.text());
            }
        }
        found.removeIf(token -> ADDED.contains(token) || MARK.matcher(token).lookingAt());
        return found;
    }

    private static Set<Object> values(Evaluation query) {
        return query.parameters().stream().map(EarlierBinding::value).collect(Collectors.toSet());
    }

    /** Returns one object for all forms of a value. */
    private static Object value(@Nullable Object parameter) {
        String text = parameter instanceof byte[] bytes ? Arrays.toString(bytes) : String.valueOf(parameter);
        if (NUMBER.matcher(text).matches()) {
            BigDecimal number = new BigDecimal(text).stripTrailingZeros();
            return number.scale() > 0 ? (Object) number.doubleValue() : number;
        }
        String form = sortable(text);
        // Release 3269f15c had one bound for all times after the year 9999.
        return form.startsWith("9999-12-3") || form.matches("Y\\d{10}-\\d\\d-.*") ? "9999-12-31" : form;
    }

    /** Converts a time, or those in a JSON text. */
    private static String sortable(String text) {
        return text.startsWith("[") || text.startsWith("{")
                ? QUOTED_TIME
                        .matcher(text)
                        .replaceAll(time -> Matcher.quoteReplacement('"' + TimeForms.converted(time.group(1)) + '"'))
                : TimeForms.converted(text);
    }
}
