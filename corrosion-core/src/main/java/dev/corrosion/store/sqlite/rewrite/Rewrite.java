package dev.corrosion.store.sqlite.rewrite;

import dev.corrosion.CorrosionException;
import dev.corrosion.sql.SqlNames;
import dev.corrosion.sql.SqlToken;
import dev.corrosion.sql.SqlTokenizer;
import dev.corrosion.sql.TableColumn;
import dev.corrosion.sql.UncheckedWrites;
import dev.corrosion.store.sqlite.rewrite.QueryReader.Result;
import dev.corrosion.store.sqlite.rewrite.Scope.Column;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Rewrites one statement. */
public final class Rewrite {

    /** The tables and views of a database, by their names in lower case. */
    public interface Schema {

        /** Returns no columns if there is no such table or view. */
        List<TableColumn> columns(String table);

        /** Returns the statement that has created a view, or null. */
        @Nullable String view(String name);

        TableKeys keys(String table);

        Generation generation(String table, TableColumn column);
    }

    /**
     * A statement as SQLite gets it.
     *
     * @param unknown names in double quotes that may be no columns
     * @param forAnyValues whether all statements with its {@link Shapes shape} stay unchanged, and have these decimals
     * @param whole numbers of the parameters that may reach an integer column, and are taken to have no fraction
     */
    public record Rewritten(
            String sql, ResultDecimals decimals, List<String> unknown, boolean forAnyValues, BitSet whole) {

        public static Rewritten unchanged(String sql) {
            return new Rewritten(sql, ResultDecimals.NONE, List.of(), false, new BitSet(0));
        }

        /** Returns false if the statement must be rewritten with {@code fractions} for these values of its parameters. */
        public boolean suits(List<? extends @Nullable Object> values) {
            for (int number = whole.nextSetBit(1);
                    number > 0 && number <= values.size();
                    number = whole.nextSetBit(number + 1)) {
                Object value = values.get(number - 1);
                // A decimal may be bound as its digits.
                if (value instanceof Double
                        || value instanceof Float
                        || value instanceof BigDecimal
                        || (value instanceof String text
                                && FRACTION.matcher(text).matches())) {
                    return false;
                }
            }
            return true;
        }
    }

    /** The readers are recursive, and run on threads of the application. */
    private static final int MAX_DEPTH = 200;

    private static final int MAX_VIEW_TOKENS = 1 << 20;

    private static final Pattern FRACTION = Pattern.compile("-?\\d++[.E][-+E\\d]++");

    private static final Set<String> WRITES = EditedSql.words("INSERT REPLACE UPDATE DELETE");

    private static final Set<String> QUERIES = EditedSql.words("FROM WITH");

    final GeneratedColumns generated = new GeneratedColumns(this);
    private final Schema schema;
    private final EditedSql sql;
    private final List<String> unknown = new ArrayList<>();

    /** The table or view whose trigger has the statement, or null. */
    private final @Nullable String fired;

    private final IdentityHashMap<List<Column>, String> tables = new IdentityHashMap<>(4);
    private final BitSet whole = new BitSet(0);
    private boolean fractions;
    private boolean imports;
    private boolean subscribed;
    private int depth;
    private int viewTokens;
    private boolean hasDecimals;
    private @Nullable Boolean hasQuery;

    private Rewrite(Schema schema, EditedSql sql, @Nullable String fired) {
        this.fired = fired;
        this.schema = schema;
        this.sql = sql;
    }

    /** Returns false for a PRAGMA, which must not depend on a schema that can be read. */
    public static boolean mayChange(String text) {
        return !text.regionMatches(true, 0, "PRAGMA", 0, "PRAGMA".length());
    }

    /**
     * Rewrites a statement. One with a wrong syntax is left to SQLite.
     *
     * @param digits whether calculated decimals of the result may be texts, which {@link ResultDecimals} reads
     * @param fractions whether parameters are rounded for integer columns, which most statements can do without
     * @throws CorrosionException if it has decimals, and is too large to find their calculations
     */
    public static Rewritten of(String text, Schema schema, boolean digits, boolean fractions) {
        return of(text, schema, digits, fractions, null);
    }

    /** Returns whether a condition on the rows of a table has an operator that SQLite would not calculate exactly. */
    public static boolean calculatesDecimals(String condition, Schema schema, String table) {
        String select = "SELECT 1 FROM " + SqlNames.quote(table) + " WHERE " + condition;
        return DecimalFunctions.hasOperator(inTrigger(select, schema, table));
    }

    /** Rewrites a statement of a trigger on this table or view. */
    public static String inTrigger(String text, Schema schema, String table) {
        return of(text, schema, false, false, SqlNames.lower(table)).sql();
    }

    private static Rewritten of(String text, Schema schema, boolean digits, boolean fractions, @Nullable String fired) {
        List<SqlToken> tokens = SqlTokenizer.tokenize(text);
        Rewrite rewrite = new Rewrite(schema, new EditedSql(text, tokens), fired);
        rewrite.fractions = fractions;
        rewrite.imports = UncheckedWrites.isMarked(text);
        try {
            return rewrite.finish(text, rewrite.statement(digits));
        } catch (EditedSql.Unreadable | StackOverflowError e) {
            boolean tooLarge = e instanceof StackOverflowError
                    || rewrite.depth > MAX_DEPTH
                    || rewrite.viewTokens > MAX_VIEW_TOKENS;
            if (tooLarge && rewrite.hasDecimals) {
                throw new CorrosionException(
                        "the statement, with its views, is nested too deeply to calculate its decimals exactly; split it");
            }
            return Rewritten.unchanged(text);
        }
    }

    private ResultDecimals statement(boolean digits) {
        subscribed = !digits && fired == null;
        boolean explains = sql.take("EXPLAIN");
        sql.at += explains && sql.is("QUERY") ? 2 : 0;
        QueryReader queries = new QueryReader(sql, this, List.of());
        Scope outer = new Scope(null);
        if (fired != null) {
            outer.sources.add(new Scope.Source("new", columns(fired), List.of()));
            outer.sources.add(new Scope.Source("old", columns(fired), List.of()));
        }
        Scope scope = queries.with(outer);
        Result result =
                WRITES.contains(sql.word()) ? new WriteReader(sql, this, queries).read(scope) : queries.read(scope);
        if (sql.at != sql.size()) {
            throw new EditedSql.Unreadable();
        }
        boolean asDigits = digits && result.mayHaveDigits();
        for (Column column : result.columns()) {
            Operand value = column.value();
            if (asDigits && value != null && value.calculated()) {
                sql.replace(value.first(), value.last(), value.exactOnce(sql));
            }
        }
        return explains ? ResultDecimals.NONE : ResultDecimals.of(result.columns(), asDigits);
    }

    private Rewritten finish(String text, ResultDecimals decimals) {
        boolean edited = sql.isEdited(0, sql.size());
        return new Rewritten(
                edited ? sql.text(0, sql.size() - 1) : text,
                decimals,
                List.copyOf(unknown),
                !edited && !sql.dependsOnTexts,
                whole);
    }

    Schema schema() {
        return schema;
    }

    List<Column> columns(String table) {
        String view = schema.view(table);
        if (view != null) {
            return QueryReader.columnsOfView(this, view);
        }
        List<Column> columns = new ArrayList<>();
        for (TableColumn column : schema.columns(table)) {
            ValueType type = ValueType.declared(column.type()).in(table, SqlNames.lower(column.name()));
            hasDecimals |= type.isDecimal();
            columns.add(new Column(SqlNames.lower(column.name()), type, column.kind() != TableColumn.Kind.HIDDEN));
            if (column.generated()) {
                generated.add(columns.get(columns.size() - 1), schema.generation(table, column));
            }
        }
        tables.put(columns, table);
        return columns.isEmpty() ? List.of(Scope.UNKNOWN) : columns;
    }

    /** Returns null for a view or a subquery. */
    @Nullable String tableOf(Scope.Source source) {
        return tables.get(source.columns());
    }

    /** Returns null for a column of a view, a subquery or a result. */
    Formula.@Nullable Declared declared(Scope scope, Column column) {
        Scope.Source source = scope.sourceOf(column);
        String table = source == null ? null : tableOf(source);
        if (source == null || table == null) {
            return null;
        }
        String type =
                schema.columns(table).get(source.columns().indexOf(column)).type();
        return new Formula.Declared(type, schema.keys(table).isIndexed(""));
    }

    /**
     * Returns whether a value of integers and parameters may be stored as it is, and notes on which parameters that depends.
     *
     * @param value null if it comes from a query
     */
    boolean assumesWhole(@Nullable Operand value) {
        if (value != null && value.first() == value.last() && isConstant(value.first())) {
            return true;
        }
        if (value == null || (hasQuery() && !isParameter(value))) {
            whole.set(0, sql.numbers().count() + 1); // a column of a query may stand for any of them
        } else {
            IntStream.rangeClosed(value.first(), value.last())
                    .forEach(token -> whole.set(sql.numbers().at(token)));
        }
        return !fractions;
    }

    private boolean isConstant(int token) {
        return sql.token(token).kind() == SqlToken.Kind.NUMBER
                || sql.word(token).equals("NULL");
    }

    private boolean isParameter(Operand value) {
        return value.first() == value.last() && sql.numbers().at(value.first()) > 0;
    }

    /** Is asked for each value of a statement, which may have thousands. */
    private boolean hasQuery() {
        if (hasQuery == null) {
            hasQuery = IntStream.range(0, sql.size()).anyMatch(token -> QUERIES.contains(sql.word(token)));
        }
        return hasQuery;
    }

    /** An import must bring back the fractions that earlier releases have stored in integer columns. */
    boolean roundsIntegers() {
        return !imports;
    }

    /** Returns whether a source is the row of an upsert or a trigger, which the table need not have. */
    boolean isWrittenRow(Scope.Source source) {
        return source.name().equals("excluded")
                || (fired != null && source.name().matches("new|old"));
    }

    boolean isSubscribed() {
        return subscribed;
    }

    /** Keeps SQLite from taking a name for a text, unless the name is in a view or a trigger. */
    void requireName(EditedSql text, int index) {
        SqlToken token = text.token(index);
        if (fired == null && text.equals(sql) && token.text().startsWith("\"")) {
            sql.replace(index, index, SqlNames.backQuote(token.name()));
            unknown.add(token.name());
        }
    }

    void enter() {
        if (++depth > MAX_DEPTH) {
            throw new EditedSql.Unreadable();
        }
    }

    void leave() {
        depth--;
    }

    /** Counts the tokens of a view, since views that use others twice grow exponentially. */
    void count(int tokens) {
        viewTokens += tokens;
        if (viewTokens > MAX_VIEW_TOKENS) {
            throw new EditedSql.Unreadable();
        }
    }
}
