package dev.corrosion.query.plan;

import dev.corrosion.query.grammar.SQLiteParser.Function_callContext;
import dev.corrosion.query.grammar.SQLiteParser.In_tableContext;
import dev.corrosion.query.grammar.SQLiteParser.Over_clauseContext;
import dev.corrosion.query.grammar.SQLiteParser.Primary_columnContext;
import dev.corrosion.query.grammar.SQLiteParser.Result_columnContext;
import dev.corrosion.query.grammar.SQLiteParser.Select_coreContext;
import dev.corrosion.query.grammar.SQLiteParser.Select_stmtContext;
import dev.corrosion.query.grammar.SQLiteParser.SubqueryContext;
import dev.corrosion.query.plan.Expressions.ResolvedColumn;
import dev.corrosion.shaded.antlr.ParserRuleContext;
import dev.corrosion.sql.ParameterNumbers;
import dev.corrosion.sql.SqlNames;
import dev.corrosion.sql.SqlToken;
import dev.corrosion.sql.SqlTokenizer;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Parts of a SELECT whose rows can be followed: a single SELECT from tables with keys, without subqueries and window
 * functions.
 *
 * @param outputs columns of the result, with {@code *} expanded
 * @param conjuncts conditions joined by AND in the WHERE clause, if SQLite reads it the same way; otherwise the whole
 *     clause; empty without one
 */
public record SelectParts(
        ParsedSelect parsed,
        Select_stmtContext statement,
        Select_coreContext core,
        List<FromTable> sources,
        List<Output> outputs,
        List<ParserRuleContext> conjuncts) {

    /**
     * Column of the result.
     *
     * @param expression its text
     * @param alias name that ORDER BY may use, if there is one
     * @param column column of a table, if the expression is nothing else
     */
    record Output(
            String expression,
            @Nullable String alias,
            @Nullable Column column) {}

    /** @throws NotFollowed if the query is something else */
    static SelectParts of(Connection connection, DatabaseSchema catalog, ParsedSelect parsed) throws SQLException {
        Select_stmtContext statement = parsed.tree().select_stmt();
        requireSimple(statement);
        Select_coreContext core = statement.select_term(0).select_core();
        List<FromTable> sources = new FromClause(parsed, catalog, aliases(core)).read(core.join_clause());
        SelectParts parts = new SelectParts(
                parsed, statement, core, sources, outputs(parsed, core, sources), conjuncts(connection, parsed, core));
        parts.requireNoHiddenAlias();
        return parts;
    }

    /** See {@link KeyedPlan#copied}. */
    List<Column> copied() {
        List<Column> columns = outputs.stream()
                .map(Output::column)
                .filter(column -> column != null && !column.generated())
                .toList();
        boolean copies = sources.size() == 1
                && core.where == null
                && statement.order_by_stmt() == null
                && columns.size() == outputs.size()
                && sources.get(0).table().key().stream().allMatch(key -> key.collation() == Collation.BINARY);
        return copies ? columns : List.of();
    }

    String items() {
        List<Result_columnContext> columns = core.result_column();
        return String.join(", ", columns.stream().map(parsed::text).toList());
    }

    String from() {
        return parsed.text(core.join_clause());
    }

    /** Returns the condition in parentheses; null if there is none. */
    @Nullable String where() {
        return core.where == null ? null : "(" + parsed.text(core.where) + ")";
    }

    /** Returns the highest parameter number; all have the form {@code ?1}. */
    int parameters() {
        return ParameterNumbers.ofSqlite(SqlTokenizer.tokenize(parsed.sql())).count();
    }

    public Set<String> aliases() {
        return aliases(core);
    }

    private static void requireSimple(Select_stmtContext statement) {
        if (statement.with_clause() != null) {
            throw new NotFollowed("it has a WITH clause");
        }
        if (statement.select_term(0).values_clause() != null) {
            throw new NotFollowed("it is a list of VALUES");
        }
        if (!statement.compound_operator().isEmpty()) {
            throw new NotFollowed("it is made of several SELECTs by "
                    + statement.compound_operator(0).getStart().getText().toUpperCase(Locale.ROOT));
        }
        Select_coreContext core = statement.select_term(0).select_core();
        if (core.distinct() != null) {
            throw new NotFollowed("it is DISTINCT");
        }
        if (statement.limit_stmt() != null) {
            throw new NotFollowed("it has a LIMIT");
        }
        if (core.window_clause() != null
                || !ParsedSelect.all(statement, Over_clauseContext.class).isEmpty()) {
            throw new NotFollowed("it has a window function");
        }
        if (!ParsedSelect.all(statement, SubqueryContext.class).isEmpty()
                || !ParsedSelect.all(statement, In_tableContext.class).isEmpty()) {
            throw new NotFollowed("it has a subquery");
        }
        for (Function_callContext call : ParsedSelect.all(statement, Function_callContext.class)) {
            if (call.order_by_stmt() != null && !Aggregates.isSortedJsonList(call)) {
                throw new NotFollowed("it has an aggregate with an order");
            }
        }
        if (core.join_clause() == null) {
            throw new NotFollowed("it reads no table");
        }
    }

    public static Set<String> aliases(Select_coreContext core) {
        Set<String> aliases = new HashSet<>();
        for (Result_columnContext column : core.result_column()) {
            String alias = alias(column);
            if (alias != null) {
                aliases.add(SqlNames.lower(alias));
            }
        }
        return aliases;
    }

    public static @Nullable String alias(Result_columnContext column) {
        if (column.alias() != null) {
            return Expressions.unquote(column.alias().getText());
        }
        return column.column_alias() == null
                ? null
                : Expressions.unquote(column.column_alias().getText());
    }

    private static List<Output> outputs(ParsedSelect parsed, Select_coreContext core, List<FromTable> sources) {
        List<Output> outputs = new ArrayList<>();
        for (Result_columnContext item : core.result_column()) {
            if (item.expr() != null) {
                Column column = Expressions.unwrap(item.expr()) instanceof Primary_columnContext name
                        ? Expressions.resolve(name, sources)
                                .map(ResolvedColumn::column)
                                .orElse(null)
                        : null;
                outputs.add(new Output(parsed.text(item.expr()), alias(item), column));
                continue;
            }
            for (FromTable source : sources) {
                if (item.name() == null
                        || SqlNames.same(Expressions.unquote(item.name().getText()), source.alias())) {
                    source.table().columns().stream()
                            .filter(column -> !column.hidden())
                            .map(column -> new Output(
                                    SqlNames.quote(source.alias()) + "." + SqlNames.quote(column.name()),
                                    column.name(),
                                    column))
                            .forEach(outputs::add);
                }
            }
        }
        return List.copyOf(outputs);
    }

    /** SQLite decides whether the conditions are equivalent to WHERE: both must compile to the same program. */
    private static List<ParserRuleContext> conjuncts(
            Connection connection, ParsedSelect parsed, Select_coreContext core) throws SQLException {
        if (core.where == null) {
            return List.of();
        }
        List<ParserRuleContext> conjuncts = Expressions.conjuncts(core.where);
        String from = "SELECT 1 FROM " + parsed.text(core.join_clause()) + " WHERE ";
        String joined = String.join(
                " AND ",
                conjuncts.stream().map(part -> "(" + parsed.text(part) + ")").toList());
        try {
            if (Program.of(connection, from + parsed.text(core.where)).equals(Program.of(connection, from + joined))) {
                return conjuncts;
            }
        } catch (SQLException e) {
            throw new NotFollowed("its WHERE names a column of the result");
        }
        return List.of(core.where);
    }

    /** In a shorter query, a quoted name would silently become a string where its column is missing. */
    private void requireNoHiddenAlias() {
        List<SqlToken> tokens = new ArrayList<>();
        if (core.where != null) {
            tokens.addAll(SqlTokenizer.tokenize(parsed.text(core.where)));
        }
        SqlTokenizer.tokenize(from()).stream()
                .filter(token -> token.kind() == SqlToken.Kind.QUOTED)
                .forEach(tokens::add);
        requireNoAlias(tokens, "its conditions use ");
    }

    /** Refuses a name that is an alias of the result and no column. {@code use} begins the reason. */
    void requireNoAlias(List<SqlToken> tokens, String use) {
        Set<String> aliases = aliases();
        for (SqlToken token : tokens) {
            if (aliases.contains(SqlNames.lower(token.name())) && !FromTable.haveColumn(sources, token.name())) {
                throw new NotFollowed(use + token.name() + ", a name that it gives itself");
            }
        }
    }
}
