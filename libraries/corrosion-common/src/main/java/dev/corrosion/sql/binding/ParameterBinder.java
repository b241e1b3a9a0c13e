package dev.corrosion.sql.binding;

import dev.corrosion.CorrosionException;
import dev.corrosion.Statement;
import dev.corrosion.WriteException;
import dev.corrosion.sql.CachedSql;
import dev.corrosion.sql.SqlToken;
import dev.corrosion.sql.SqlValues;
import dev.corrosion.sql.SqliteMessages;
import dev.corrosion.sql.syntax.UnknownSyntaxException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Turns a statement with Java values into one with SQLite's values. The template, listeners, the node, the client of an
 * agent, JDBC and the HTTP API all bind through this class, so a value means the same on each way.
 *
 * <p>The result is ordinary SQL, which an agent of any release runs, and which a second binding leaves as it is. Its text
 * differs only where one SQLite value cannot stand for the Java value; see {@link Binding}.
 *
 * <p>The methods throw an {@link IllegalArgumentException} that names the parameter if a value cannot be bound.
 */
public final class ParameterBinder {

    /** Most values that sqlite-jdbc accepts in a statement. */
    public static final int MAX_VALUES = 250_000;

    /** Binds the types that {@link Statement} lists, and refuses all others. */
    public static final ParameterBinder STANDARD = new ParameterBinder(value -> value, SqlValues::stored);

    /** Converts a value that is not null. */
    public interface Conversion {
        @Nullable Object apply(Object value);
    }

    private final ParameterValues values;

    /**
     * @param custom gets values first, and returns those that it does not convert
     * @param fallback returns a SQLite value for a type that has no standard form
     */
    public ParameterBinder(Conversion custom, Conversion fallback) {
        this.values = new ParameterValues(custom, fallback);
    }

    /** Binds a statement that runs once. */
    public Statement bind(Statement statement) {
        return bind(statement, true);
    }

    /**
     * Binds a subscribed query. It finds a UUID only as text: with two forms, {@code id = ?} would be a list, by which
     * changes are routed only if the query has no other equality.
     */
    public Statement bindSubscribed(Statement query) {
        return bind(query, false);
    }

    private Statement bind(Statement statement, boolean binaryUuids) {
        if (areSimple(statement.parameters()) && areSimple(statement.named().values())) {
            return map(statement, SqlValues::stored);
        }
        StatementTemplate template = StatementTemplate.of(statement.sql());
        ParsedStatement parsed = template.with(statement);
        Statement bound = bind(parsed.sql(), parsed.values(), statement.sql(), template.names(), binaryUuids);
        return bound.sql().equals(parsed.sql()) ? template.statement(bound.parameters()) : bound;
    }

    /** Binds values by the indexes that SQLite gives to the parameters, as JDBC does. A missing value is NULL. */
    public Statement bindByIndex(String sql, List<@Nullable Object> parameters) {
        return bind(sql, parameters, sql, List.of(), true);
    }

    private Statement bind(
            String sql, List<@Nullable Object> given, String original, List<String> names, boolean binaryUuids) {
        try {
            return new Binding(values, ParameterUses.of(sql), original, names, binaryUuids).of(given);
        } catch (UnknownSyntaxException e) {
            return bindWithoutTree(sql, given, e.isTooDeep());
        } catch (StackOverflowError e) { // on a very small thread
            return bindWithoutTree(sql, given, true);
        }
    }

    /** Binds only the values that are the same in each place. With others, the statement fails here or in SQLite. */
    private Statement bindWithoutTree(String sql, List<@Nullable Object> given, boolean isTooDeep) {
        List<@Nullable Object> plain = new ArrayList<>(given);
        plain.replaceAll(values::plain);
        if (plain.stream().noneMatch(ParameterValues::needsPlace)) {
            plain.replaceAll(values::stored);
            return new Statement(sql, plain, Map.of());
        }
        if (isTooDeep) {
            throw new IllegalArgumentException("a decimal, a time, a UUID or a list cannot be bound to this statement,"
                    + " since it is nested too deeply; move some of its parts into WITH");
        }
        // SQLite says best what is wrong. Should it know the syntax after all, it then misses this function.
        StringBuilder failing = new StringBuilder();
        int copied = 0;
        for (SqlToken token : CachedSql.of(sql).tokens()) {
            if (token.kind() == SqlToken.Kind.PARAMETER) {
                failing.append(sql, copied, token.end()).append(" + syntax_unknown_to_corrosion()");
                copied = token.end();
            }
        }
        return new Statement(failing + sql.substring(copied), Collections.nCopies(given.size(), null), Map.of());
    }

    /** Binds the statements of a transaction, and reports wrong SQL as the node would. */
    public static List<Statement> bindWrites(List<Statement> statements, UnaryOperator<Statement> binder) {
        List<Statement> bound = new ArrayList<>(statements.size());
        for (Statement statement : statements) {
            try {
                bound.add(binder.apply(statement));
            } catch (CorrosionException e) {
                String which = SqliteMessages.statementPrefix(bound.size(), statements.size());
                throw new WriteException(which + e.getMessage(), bound.size(), e);
            }
        }
        return bound;
    }

    /** Returns an equivalent value that does not change with the given one, for a statement that runs later. */
    public @Nullable Object snapshot(@Nullable Object value) {
        return values.snapshot(value);
    }

    /** Returns whether each value has one form, wherever it stands. */
    public static boolean areSimple(Collection<? extends @Nullable Object> values) {
        for (Object value : values) {
            if (!ParameterValues.isSimple(value)) {
                return false;
            }
        }
        return true;
    }

    /** Converts each value of a statement without a look at its text. */
    public static Statement map(Statement statement, Conversion conversion) {
        List<@Nullable Object> positional = new ArrayList<>();
        statement.parameters().forEach(value -> positional.add(value == null ? null : conversion.apply(value)));
        Map<String, @Nullable Object> named = new LinkedHashMap<>();
        statement.named().forEach((name, value) -> named.put(name, value == null ? null : conversion.apply(value)));
        return new Statement(statement.sql(), positional, named);
    }
}
