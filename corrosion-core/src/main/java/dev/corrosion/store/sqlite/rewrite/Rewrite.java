package dev.corrosion.store.sqlite.rewrite;

import dev.corrosion.CorrosionException;
import dev.corrosion.sql.SqlNames;
import dev.corrosion.sql.SqlToken;
import dev.corrosion.sql.SqlTokenizer;
import dev.corrosion.sql.TableColumn;
import dev.corrosion.store.sqlite.rewrite.QueryReader.Result;
import dev.corrosion.store.sqlite.rewrite.Scope.Column;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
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
     */
    public record Rewritten(String sql, ResultDecimals decimals, List<String> unknown, boolean forAnyValues) {

        public static Rewritten unchanged(String sql) {
            return new Rewritten(sql, ResultDecimals.NONE, List.of(), false);
        }
    }

    /** The readers are recursive, and run on threads of the application. */
    private static final int MAX_DEPTH = 200;

    private static final int MAX_VIEW_TOKENS = 1 << 20;

    private static final Set<String> WRITES = EditedSql.words("INSERT REPLACE UPDATE DELETE");

    final GeneratedColumns generated = new GeneratedColumns(this);
    private final Schema schema;
    private final EditedSql sql;
    private final List<String> unknown = new ArrayList<>();

    /** The table or view whose trigger has the statement, or null. */
    private final @Nullable String fired;

    private final IdentityHashMap<List<Column>, String> tables = new IdentityHashMap<>(4);
    private boolean subscribed;
    private int depth;
    private int viewTokens;
    private boolean hasDecimals;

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
     * @throws CorrosionException if it has decimals, and is too large to find their calculations
     */
    public static Rewritten of(String text, Schema schema, boolean digits) {
        return of(text, schema, digits, null);
    }

    /** Rewrites a statement of a trigger on this table or view. */
    public static String inTrigger(String text, Schema schema, String table) {
        return of(text, schema, false, SqlNames.lower(table)).sql();
    }

    private static Rewritten of(String text, Schema schema, boolean digits, @Nullable String fired) {
        List<SqlToken> tokens = SqlTokenizer.tokenize(text);
        Rewrite rewrite = new Rewrite(schema, new EditedSql(text, tokens), fired);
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
                sql.replace(value.first(), value.last(), value.exact(sql));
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
                !edited && !sql.dependsOnTexts);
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
