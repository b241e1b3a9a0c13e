package dev.corrosion.query.plan;

import dev.corrosion.query.grammar.SQLiteParser.Expr_andContext;
import dev.corrosion.query.grammar.SQLiteParser.Expr_predicateContext;
import dev.corrosion.query.grammar.SQLiteParser.Function_callContext;
import dev.corrosion.query.grammar.SQLiteParser.Predicate_relationContext;
import dev.corrosion.query.grammar.SQLiteParser.Primary_columnContext;
import dev.corrosion.query.grammar.SQLiteParser.Primary_literalContext;
import dev.corrosion.query.grammar.SQLiteParser.Primary_parameterContext;
import dev.corrosion.query.grammar.SQLiteParser.Primary_parenthesesContext;
import dev.corrosion.query.grammar.SQLiteParser.Relation_primaryContext;
import dev.corrosion.query.grammar.SQLiteParser.Relation_signContext;
import dev.corrosion.shaded.antlr.ParserRuleContext;
import dev.corrosion.sql.SqlNames;
import dev.corrosion.sql.SqlToken;
import dev.corrosion.sql.SqlToken.Kind;
import dev.corrosion.sql.SqlTokenizer;
import dev.corrosion.sql.TimeSql;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Analyses expressions in the syntax tree of a query. */
public final class Expressions {

    private static final Pattern DATE = Pattern.compile("coalesce\\((\\?\\d+)," + TimeSql.DATE + "\\)");

    private Expressions() {}

    /** Returns the expression without enclosing parentheses and pass-through rules. */
    public static ParserRuleContext unwrap(ParserRuleContext expression) {
        ParserRuleContext at = expression;
        while (true) {
            if (at instanceof Expr_predicateContext part) {
                at = part.predicate();
            } else if (at instanceof Predicate_relationContext part) {
                at = part.relation();
            } else if (at instanceof Relation_primaryContext part) {
                at = part.primary();
            } else if (at instanceof Primary_parenthesesContext part
                    && part.expr().size() == 1) {
                at = part.expr(0);
            } else {
                return at;
            }
        }
    }

    /** Returns the conditions joined by AND at the top level. */
    static List<ParserRuleContext> conjuncts(ParserRuleContext condition) {
        List<ParserRuleContext> found = new ArrayList<>();
        collectConjuncts(condition, found);
        return found;
    }

    private static void collectConjuncts(ParserRuleContext condition, List<ParserRuleContext> found) {
        ParserRuleContext at = unwrap(condition);
        if (at instanceof Expr_andContext and) {
            and.expr().forEach(part -> collectConjuncts(part, found));
        } else {
            found.add(condition);
        }
    }

    /** Returns the unquoted name of a column without its table. */
    public static String columnName(Primary_columnContext column) {
        return unquote(column.column.getText());
    }

    public static String unquote(String name) {
        SqlToken token = SqlTokenizer.tokenize(name).get(0);
        return token.kind() == Kind.LITERAL ? SqlNames.textOf(name) : token.name();
    }

    public static String functionName(Function_callContext call) {
        return SqlNames.lower(unquote(call.function_name().getText()));
    }

    /** Returns the table and column for a name; empty if it is something else, such as an alias or a rowid. */
    static Optional<ResolvedColumn> resolve(Primary_columnContext name, List<FromTable> sources) {
        if (name.schema != null) {
            return Optional.empty();
        }
        String column = columnName(name);
        List<ResolvedColumn> found = new ArrayList<>();
        for (int i = 0; i < sources.size(); i++) {
            FromTable source = sources.get(i);
            if (name.table == null || SqlNames.same(unquote(name.table.getText()), source.alias())) {
                Optional<Column> match = source.table().column(column);
                if (match.isPresent()) {
                    found.add(new ResolvedColumn(i, match.get()));
                }
            }
        }
        return found.size() == 1 ? Optional.of(found.get(0)) : Optional.empty();
    }

    /**
     * Returns whether a text may refer to an optional table. An ambiguous name counts for all tables.
     *
     * @param aliases names that the query gives to its columns, in lower case
     */
    static boolean mayReferToOptional(String text, List<FromTable> sources, Set<String> aliases) {
        List<FromTable> optional = sources.stream().filter(FromTable::optional).toList();
        for (SqlToken token : SqlTokenizer.tokenize(text)) {
            if (token.isName()) {
                String name = token.name();
                boolean ofAnyTable = isRowid(name)
                        || (aliases.contains(SqlNames.lower(name)) && !FromTable.haveColumn(sources, name));
                if (FromTable.haveColumn(optional, name)
                        || optional.stream().anyMatch(source -> ofAnyTable || SqlNames.same(source.alias(), name))) {
                    return true;
                }
            }
        }
        return false;
    }

    /** Returns whether a name is TRUE or FALSE, which are literals unless a column has that name. */
    public static boolean isTruth(@Nullable String name) {
        return SqlNames.same("true", name) || SqlNames.same("false", name);
    }

    public static boolean isRowid(String name) {
        return name.equalsIgnoreCase("rowid") || name.equalsIgnoreCase("oid") || name.equalsIgnoreCase("_rowid_");
    }

    /**
     * Column of one of the sources.
     *
     * @param source position of its table
     */
    record ResolvedColumn(int source, Column column) {}

    /** Returns the parameter of an unwrapped expression that marks it as a {@linkplain TimeSql#DATE date}; otherwise null. */
    public static @Nullable String markedDate(ParserRuleContext value) {
        Matcher mark = value.getChild(0) instanceof Function_callContext call ? DATE.matcher(call.getText()) : null;
        return mark != null && mark.matches() ? mark.group(1) : null;
    }

    /** Returns whether an unwrapped expression is a parameter, which may be marked, or a literal with an optional minus. */
    public static boolean isConstant(ParserRuleContext value) {
        return value instanceof Primary_parameterContext
                || markedDate(value) != null
                || value instanceof Primary_literalContext
                || (value instanceof Relation_signContext sign
                        && sign.MINUS() != null
                        && unwrap(sign.relation()) instanceof Primary_literalContext);
    }
}
