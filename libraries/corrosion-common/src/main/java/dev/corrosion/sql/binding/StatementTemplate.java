package dev.corrosion.sql.binding;

import dev.corrosion.CorrosionException;
import dev.corrosion.Statement;
import dev.corrosion.sql.CachedSql;
import dev.corrosion.sql.MissingSql;
import dev.corrosion.sql.ParameterNumbers;
import dev.corrosion.sql.SingleStatement;
import dev.corrosion.sql.SqlToken;
import dev.corrosion.sql.StatementRules;
import dev.corrosion.sql.UnicodeText;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * SQL text of a user that has passed the checks that do not depend on values. Immutable.
 */
final class StatementTemplate {

    private static final CachedSql.Reader<StatementTemplate, RuntimeException> READER = StatementTemplate::parse;

    private final String original;
    private final String sql;
    private final String verb;

    /** Highest number of a parameter. */
    private final int count;

    /** Names of the parameters in the order of their numbers, with the form in which they first appear. */
    private final Map<String, String> names = new LinkedHashMap<>();

    private StatementTemplate(String original, String sql, String verb, ParameterNumbers numbers) {
        this.original = original;
        this.sql = sql;
        this.verb = verb;
        this.count = numbers.count();
        numbers.names().forEach(text -> names.put(ParameterNumbers.name(text), text));
    }

    /** Returns the template of this text, which must contain a single, permitted statement. */
    static StatementTemplate of(String sql) {
        return CachedSql.of(sql).get(READER);
    }

    private static StatementTemplate parse(CachedSql text) {
        String sql = text.sql();
        List<SqlToken> tokens = SingleStatement.parse(sql).tokens();
        StatementRules.check(tokens);
        ParameterNumbers numbers = ParameterNumbers.ofStatement(tokens);
        if (numbers.mixed()) {
            throw new CorrosionException("the statement mixes ? and :name parameters; use one kind: " + sql);
        }
        StringBuilder rewritten = new StringBuilder(sql.length() + 16);
        int copied = 0;
        for (int i = 0; i < tokens.size(); i++) {
            if (numbers.at(i) > 0) {
                rewritten.append(sql, copied, tokens.get(i).start()).append('?').append(numbers.at(i));
                copied = tokens.get(i).end();
            }
        }
        rewritten.append(sql, copied, tokens.get(tokens.size() - 1).end());
        String verb = tokens.get(0).text().toUpperCase(Locale.ROOT);
        return new StatementTemplate(sql, rewritten.toString(), verb, numbers);
    }

    /**
     * Adds the values of a statement with this text.
     *
     * @throws CorrosionException if they do not match the parameters
     */
    ParsedStatement with(Statement statement) {
        List<@Nullable Object> values = names.isEmpty() ? positional(statement) : named(withNames(statement));
        for (int i = 0; i < values.size(); i++) {
            if (values.get(i) instanceof String text) {
                UnicodeText.require(i + 1, text);
            }
        }
        return new ParsedStatement(sql, verb, values);
    }

    /** Returns the named parameters as they are written, in the order of their numbers. */
    List<String> names() {
        return List.copyOf(names.values());
    }

    /** Returns the statement with the original text and these values, which are in the order of the numbers. */
    Statement statement(List<@Nullable Object> values) {
        Map<String, @Nullable Object> named = new LinkedHashMap<>();
        names.keySet().forEach(name -> named.put(name, values.get(named.size())));
        return new Statement(original, named.isEmpty() ? values : List.of(), named);
    }

    /** Takes the named values from a map, a record or a bean that is the only positional value. */
    private Statement withNames(Statement statement) {
        Object only =
                statement.parameters().size() == 1 ? statement.parameters().get(0) : null;
        if (only == null || ParameterValues.isStandard(only) || only instanceof Collection) {
            return statement;
        }
        Map<String, @Nullable Object> named = NamedValues.of(only, names.keySet());
        names.forEach((name, text) -> {
            if (!named.containsKey(name)) {
                String source = only instanceof Map<?, ?> map
                        ? "the Map with the keys " + map.keySet()
                        : only.getClass().getName();
                throw new CorrosionException("parameter " + text + " has no value in " + source + ": " + original);
            }
        });
        return Statement.of(original, named);
    }

    private List<@Nullable Object> positional(Statement statement) {
        int passed = statement.parameters().size();
        if (count > passed) {
            throw new CorrosionException(
                    "parameter " + (passed + 1) + " has no value, only " + passed + " values were passed: " + original);
        }
        requireNone(statement, count);
        for (String name : statement.named().keySet()) {
            throw unknown(name);
        }
        return statement.parameters();
    }

    private List<@Nullable Object> named(Statement statement) {
        List<@Nullable Object> values = new ArrayList<>(names.size());
        names.forEach((name, text) -> {
            if (!statement.named().containsKey(name)) {
                String remedy = original.contains(":" + text)
                        ? MissingSql.CAST
                        : statement.parameters().isEmpty()
                                ? "values were passed for " + statement.named().keySet()
                                : "pass named values as one Map or record, or write ?";
                throw new CorrosionException("parameter " + text + " has no value; " + remedy + ": " + original);
            }
            values.add(statement.named().get(name));
        });
        requireNone(statement, 0);
        for (String name : statement.named().keySet()) {
            if (!names.containsKey(name)) {
                throw unknown(name);
            }
        }
        return values;
    }

    /** Requires that no positional values were passed beyond those used. */
    private void requireNone(Statement statement, int used) {
        if (used < statement.parameters().size()) {
            throw new CorrosionException(
                    statement.parameters().size() + " values were passed for " + used + " parameters: " + original);
        }
    }

    private CorrosionException unknown(String name) {
        return new CorrosionException("the statement has no parameter :" + name + ": " + original);
    }
}
