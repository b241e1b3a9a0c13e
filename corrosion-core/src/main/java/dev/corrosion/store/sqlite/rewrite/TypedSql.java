package dev.corrosion.store.sqlite.rewrite;

import dev.corrosion.sql.SqlNames;
import dev.corrosion.sql.SqlToken;
import dev.corrosion.sql.StoredOrder;
import dev.corrosion.sql.TimeSql;
import dev.corrosion.sql.syntax.Expr;
import dev.corrosion.sql.syntax.Node;
import dev.corrosion.sql.syntax.ParsedSql;
import dev.corrosion.sql.syntax.Select;
import dev.corrosion.store.sqlite.rewrite.Scope.Source;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A syntax tree with what the {@link Resolver} has found for its nodes. The passes only read it. */
final class TypedSql {

    /**
     * What a name, or a position in ORDER BY or GROUP BY, stands for.
     *
     * @param source null for a column of the result
     * @param scope the one in which it is written
     */
    record Reference(Column column, @Nullable Source source, Scope scope) {

        /** Returns null unless it is a column of a table. */
        @Nullable String table() {
            return source == null ? null : source.table();
        }

        boolean isOfSameRow(Reference other) {
            return source != null && other.source != null && source.name().equals(other.source.name());
        }
    }

    final ParsedSql parsed;
    final Catalog catalog;

    /** Each node follows its children, and the columns of the result that it names. Parts that SQLite must get as they are are missing. */
    final List<Node> nodes = new ArrayList<>();

    final IdentityHashMap<Expr, ValueType> types;
    final IdentityHashMap<Expr, Reference> references = new IdentityHashMap<>();
    final IdentityHashMap<Select.AllColumns, List<Reference>> stars = new IdentityHashMap<>(1);

    /** The columns of each query, write and table of WITH, and of each name of such a table. */
    final IdentityHashMap<Node, List<Column>> results = new IdentityHashMap<>(2);

    /** The columns that USING and NATURAL compare. */
    final List<Reference> joined = new ArrayList<>(0);

    private boolean hasReadTexts;

    TypedSql(ParsedSql parsed, Catalog catalog) {
        this.parsed = parsed;
        this.catalog = catalog;
        this.types = new IdentityHashMap<>(Math.min(parsed.text().length() / 8, 1024));
    }

    /** Returns the query or write itself. */
    Node root() {
        return nodes.get(nodes.size() - 1);
    }

    ValueType type(Expr value) {
        return types.getOrDefault(value, ValueType.OTHER);
    }

    boolean hasStoredOrder() {
        return StoredOrder.isMarked(parsed.text());
    }

    /** Returns whether values of this type must be sorted by value; see {@link Catalog#isMixed}. */
    boolean isMixed(ValueType type) {
        return !hasStoredOrder() && catalog.isMixed(type);
    }

    List<Column> columns(Node query) {
        return results.getOrDefault(query, List.of());
    }

    /** Returns null unless an expression is only the name of a column in FROM. */
    @Nullable Reference column(Expr value) {
        Reference reference = references.get(value.bare());
        return reference == null || reference.source() == null ? null : reference;
    }

    /** Returns the expression for which an alias or a position stands, or else the given one. */
    Expr aliased(Expr term) {
        Reference reference = references.get(term.bare());
        Expr value = reference == null ? null : reference.column().value();
        return value == null ? term : value;
    }

    /** Returns whether an index may have an expression, or the column that it is. */
    boolean mayHaveIndex(Expr value) {
        Reference name = column(value);
        if (name == null) {
            return value.all(Expr.Name.class).stream().anyMatch(part -> isIndexed(column(part), ""));
        }
        OldTimesIndex origin = name.column().type().origin();
        return (origin == null || name.table() != null)
                ? isIndexed(name, name.column().name())
                : catalog.keys(origin.table()).isIndexed(origin.column());
    }

    private boolean isIndexed(@Nullable Reference name, String column) {
        Source source = name == null ? null : name.source();
        return source != null
                && !source.isWrittenRow()
                && (source.table() == null || catalog.keys(source.table()).isIndexed(column));
    }

    /** Returns a literal text with its quotes; null for another expression. */
    @Nullable String literal(Expr value) {
        if (value instanceof Expr.Literal literal && literal.kind() == Expr.Literal.Kind.TEXT) {
            hasReadTexts = true;
            return literal.text();
        }
        return null;
    }

    /** Returns whether other texts in the statement may lead to other replacements. SQLite also takes a text for a name. */
    boolean dependsOnTexts() {
        if (hasReadTexts || parsed.text().indexOf('\'') < 0) {
            return hasReadTexts;
        }
        long values = nodes.stream()
                .filter(node ->
                        node instanceof Expr.Literal value && value.text().endsWith("'"))
                .count();
        return values
                < parsed.tokens(parsed.tree()).stream()
                        .filter(token -> token.kind() == SqlToken.Kind.LITERAL)
                        .count();
    }

    /** Returns the mark that {@link TimeSql} has put at the end of a {@code coalesce}; otherwise an empty text. */
    String mark(Expr value) {
        String last = value instanceof Expr.Call call
                        && call.name().equals("coalesce")
                        && !call.arguments().isEmpty()
                ? literal(call.arguments().get(call.arguments().size() - 1))
                : null;
        return last != null && last.startsWith("'corrosion:") ? last : "";
    }

    /** Returns the parts of which an expression returns one, without comparing them. */
    List<Expr> branches(Expr value) {
        if (value instanceof Expr.Parentheses parentheses) {
            return parentheses.items().size() == 1 ? parentheses.items() : List.of();
        } else if (value instanceof Expr.Collate collate) {
            return List.of(collate.value());
        } else if (value instanceof Expr.Unary plus && plus.prefix() == Expr.Unary.Prefix.PLUS) {
            return List.of(plus.operand());
        } else if (value instanceof Expr.Case choice) {
            List<Expr> results = new ArrayList<>();
            for (Expr.When when : choice.branches()) {
                results.add(when.result());
            }
            if (choice.otherwise() != null) {
                results.add(choice.otherwise());
            }
            return results;
        } else if (value instanceof Expr.Subquery query) {
            List<Column> columns = columns(query.select());
            return columns.size() == 1 && !comparesResults(query.select())
                    ? columns.get(0).results()
                    : List.of();
        }
        return value instanceof Expr.Call call && mark(call).isEmpty() ? branches(call) : List.of();
    }

    private static List<Expr> branches(Expr.Call call) {
        List<Expr> arguments = call.arguments();
        int count = arguments.size();
        return switch (SqlNames.lower(call.name())) {
            case "coalesce", "ifnull" -> arguments;
            case "iif", "if" -> everyOther(arguments, 1);
            case "lag", "lead" -> count == 2 ? arguments.subList(0, 1) : everyOther(arguments, 0);
            case "first_value", "last_value", "nth_value", "likely", "unlikely", "likelihood" ->
                arguments.subList(0, Math.min(count, 1));
            default -> List.of();
        };
    }

    /** Also has the last argument. */
    private static List<Expr> everyOther(List<Expr> arguments, int first) {
        List<Expr> some = new ArrayList<>();
        for (int i = first; i < arguments.size(); i += i + 2 == arguments.size() ? 1 : 2) {
            some.add(arguments.get(i));
        }
        return some;
    }

    /** Returns the parts of which an expression returns one, even if it compares them. */
    List<Expr> candidates(Expr value) {
        String name = value instanceof Expr.Call call ? SqlNames.lower(call.name()) : "";
        return Extremes.isExtreme(name) || name.equals("nullif") ? ((Expr.Call) value).arguments() : branches(value);
    }

    /** Returns whether a query looks at the columns of its result, to sort a compound or to find equal rows. */
    static boolean comparesResults(Node query) {
        return query instanceof Select select
                && (select.compounds().stream()
                                .anyMatch(one -> one != Select.Compound.UNION_ALL
                                        || !select.order().isEmpty())
                        || select.terms().stream()
                                .anyMatch(term -> term instanceof Select.Core core && core.distinct()));
    }
}
