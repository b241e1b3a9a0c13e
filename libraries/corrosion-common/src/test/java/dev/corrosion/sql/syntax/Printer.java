package dev.corrosion.sql.syntax;

import dev.corrosion.sql.SqlNames;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Writes a tree as SQL, from the components of its nodes, and with parentheses around each operation. */
final class Printer {

    private final ParsedSql sql;

    private Printer(ParsedSql sql) {
        this.sql = sql;
    }

    static String print(ParsedSql sql) {
        return new Printer(sql).node(sql.tree());
    }

    private String node(Node node) {
        if (node instanceof Expr expression) {
            return expression(expression);
        } else if (node instanceof Write write) {
            return with(write.with()) + write(write);
        } else if (node instanceof Select select) {
            StringBuilder text =
                    new StringBuilder(with(select.with()) + node(select.terms().get(0)));
            for (int i = 0; i < select.compounds().size(); i++) {
                text.append(" " + select.compounds().get(i).name().replace('_', ' ') + " "
                        + node(select.terms().get(i + 1)));
            }
            return text + list(" ORDER BY ", select.order()) + after("", select.limit());
        } else if (node instanceof Select.Core core) {
            return list(core.distinct() ? "SELECT DISTINCT " : "SELECT ", core.results())
                    + after(" FROM ", core.from())
                    + after(" WHERE ", core.where())
                    + list(" GROUP BY ", core.groupBy())
                    + after(" HAVING ", core.having())
                    + list(" WINDOW ", core.windows());
        } else if (node instanceof From from) {
            return node(from.items().get(0).source())
                    + join(from.items().subList(1, from.items().size()), this::item, "");
        }
        return clause(node);
    }

    private String clause(Node node) {
        if (node instanceof Select.Values values) {
            return list("VALUES ", values.rows());
        } else if (node instanceof Select.CommonTable table) {
            Boolean materialized = table.materialized();
            return name(table.name()) + names("", table.columns()) + " AS "
                    + (materialized == null ? "" : not(!materialized) + "MATERIALIZED ") + enclosed(table.select());
        } else if (node instanceof Select.AllColumns all) {
            return qualifier(all.table()) + "*";
        } else if (node instanceof Select.ResultColumn column) {
            return node(column.value()) + alias(column.alias());
        } else if (node instanceof Select.SortKey key) {
            return node(key.value())
                    + (key.descending() ? " DESC" : "")
                    + (key.nullsLast() == key.descending() ? "" : key.nullsLast() ? " NULLS LAST" : " NULLS FIRST");
        } else if (node instanceof Select.Limit limit) {
            Expr offset = limit.offset();
            return " LIMIT "
                    + (offset != null && limit.children().get(0).equals(offset)
                            ? node(offset) + ", " + node(limit.count())
                            : node(limit.count()) + after(" OFFSET ", offset));
        } else if (node instanceof Select.NamedWindow window) {
            return windowName(window, window.name(), 0) + " AS " + node(window.window());
        } else if (node instanceof Select.Window window) {
            String base = window.base() == null ? "" : windowName(window, window.base(), window.isName() ? 0 : 1);
            return window.isName()
                    ? base
                    : "(" + base + list(" PARTITION BY ", window.partition()) + list(" ORDER BY ", window.order())
                            + (window.frame() == null ? "" : " " + frame(window.frame())) + ")";
        } else if (node instanceof From.Source source) {
            Span index = source.index();
            return enclosed(source.rows())
                    + alias(source.alias())
                    + (index == null ? "" : " " + sql.text().substring(index.start(), index.end()));
        } else if (node instanceof From.Table table) {
            return qualifier(table.schema()) + name(table.name()) + after("", table.arguments());
        } else if (node instanceof Write.Assignment set) {
            return (sql.text(set).startsWith("(")
                            ? names("", set.columns())
                            : name(set.columns().get(0))) + " = " + node(set.value());
        } else if (node instanceof Write.Upsert upsert) {
            return " ON CONFLICT " + (upsert.key().isEmpty() ? "" : list("(", upsert.key()) + ")")
                    + after(" WHERE ", upsert.ofIndex())
                    + (upsert.set().isEmpty() ? " DO NOTHING" : list(" DO UPDATE SET ", upsert.set()))
                    + after(" WHERE ", upsert.where());
        }
        Expr.When when = (Expr.When) node;
        return " WHEN " + node(when.condition()) + " THEN " + node(when.result());
    }

    /** SQLite compares the names of windows with their quotes. */
    private String windowName(Node window, String name, int token) {
        String written = sql.tokens(window).get(token).text();
        return written.equals(name) || !Character.isLetter(written.charAt(0)) ? written : name;
    }

    private String frame(Select.Frame frame) {
        StringBuilder text = new StringBuilder(frame.unit());
        int copied = frame.span().start() + frame.unit().length();
        for (Expr distance : frame.distances()) {
            text.append(sql.text(), copied, distance.span().start())
                    .append(' ')
                    .append(node(distance))
                    .append(' ');
            copied = distance.span().end();
        }
        return text.append(sql.text(), copied, frame.span().end()).toString();
    }

    private String item(From.Item item) {
        return (item.natural() ? " NATURAL " : " ") + item.join() + " JOIN " + node(item.source())
                + after(" ON ", item.on()) + names(" USING", item.using());
    }

    private String write(Write write) {
        String target = node(write.target());
        String returning = list(" RETURNING ", write.returning());
        if (write instanceof Write.Insert insert) {
            return "INSERT" + or(insert.onConflict()) + " INTO " + target + names("", insert.columns())
                    + (insert.rows() == null ? " DEFAULT VALUES" : " " + node(insert.rows()))
                    + join(insert.upserts(), this::node, "") + returning;
        } else if (write instanceof Write.Update update) {
            return "UPDATE" + or(update.onConflict()) + " " + target + list(" SET ", update.set())
                    + after(" FROM ", update.from()) + after(" WHERE ", update.where()) + returning
                    + list(" ORDER BY ", update.order()) + after("", update.limit());
        }
        Write.Delete delete = (Write.Delete) write;
        return "DELETE FROM " + target + after(" WHERE ", delete.where()) + returning
                + list(" ORDER BY ", delete.order()) + after("", delete.limit());
    }

    private String expression(Expr expr) {
        if (expr instanceof Expr.Literal literal) {
            return literal.text();
        } else if (expr instanceof Expr.CurrentTime time) {
            return time.keyword();
        } else if (expr instanceof Expr.Parameter parameter) {
            return parameter.text() + " ";
        } else if (expr instanceof Expr.Name name) {
            // Only its spelling tells what a name is that no column has.
            return name.table() == null
                    ? name.isQuoted() || name.column().matches("(?i)true|false") ? sql.text(name) : name(name.column())
                    : qualifier(name.schema()) + qualifier(name.table()) + name(name.column());
        } else if (expr instanceof Expr.Parentheses parentheses) {
            return "(" + list("", parentheses.items()) + ")";
        } else if (expr instanceof Expr.Subquery subquery) {
            return enclosed(subquery.select());
        } else if (expr instanceof Expr.Exists exists) {
            return "EXISTS " + enclosed(exists.select());
        } else if (expr instanceof Expr.Cast cast) {
            return "CAST(" + node(cast.value()) + " AS " + cast.type() + ")";
        } else if (expr instanceof Expr.Case cases) {
            return "CASE" + after(" ", cases.subject()) + join(cases.branches(), this::node, "")
                    + after(" ELSE ", cases.otherwise()) + " END";
        } else if (expr instanceof Expr.Raise raise) {
            return "RAISE(" + raise.action() + after(", ", raise.message()) + ")";
        } else if (expr instanceof Expr.Call call) {
            return name(call.name()) + "(" + list(call.distinct() ? "DISTINCT " : "", call.arguments())
                    + list(" ORDER BY ", call.order()) + ")"
                    + (call.filter() == null ? "" : " FILTER (WHERE " + node(call.filter()) + ")")
                    + after(" OVER ", call.over());
        }
        return "(" + operation(expr) + ")";
    }

    private String operation(Expr expr) {
        if (expr instanceof Expr.Unary unary) {
            return List.of("- ", "+ ", "~ ", "NOT ")
                            .get(List.of(Expr.Unary.Prefix.values()).indexOf(unary.prefix()))
                    + node(unary.operand());
        } else if (expr instanceof Expr.Binary binary) {
            return node(binary.left()) + " " + symbol(binary.operator()) + " " + node(binary.right());
        } else if (expr instanceof Expr.Like like) {
            return node(like.value()) + not(like.negated()) + like.keyword() + " " + node(like.pattern())
                    + after(" ESCAPE ", like.escape());
        } else if (expr instanceof Expr.Between between) {
            return node(between.value()) + not(between.negated()) + "BETWEEN " + node(between.low()) + " AND "
                    + node(between.high());
        } else if (expr instanceof Expr.In in) {
            return node(in.value()) + not(in.negated()) + "IN " + enclosed(in.members());
        } else if (expr instanceof Expr.NullTest test) {
            return node(test.value()) + (test.negated() ? " NOTNULL" : " ISNULL");
        }
        Expr.Collate collate = (Expr.Collate) expr;
        return node(collate.value()) + " COLLATE " + name(collate.collation());
    }

    private static String symbol(Operator operator) {
        return switch (operator) {
            case OR, AND, IS, IS_NOT -> operator.name().replace('_', ' ');
            case EQUAL -> "=";
            case NOT_EQUAL -> "<>";
            case LESS -> "<";
            case LESS_OR_EQUAL -> "<=";
            case GREATER -> ">";
            case GREATER_OR_EQUAL -> ">=";
            case BIT_AND -> "&";
            case BIT_OR -> "|";
            case SHIFT_LEFT -> "<<";
            case SHIFT_RIGHT -> ">>";
            case ADD -> "+";
            case SUBTRACT -> "-";
            case MULTIPLY -> "*";
            case DIVIDE -> "/";
            case REMAINDER -> "%";
            case CONCATENATE -> "||";
            case JSON_PART -> "->";
            case JSON_VALUE -> "->>";
        };
    }

    private String enclosed(Node node) {
        return node instanceof Select || node instanceof From ? "(" + node(node) + ")" : node(node);
    }

    private String with(List<Select.CommonTable> tables) {
        return list("WITH ", tables) + " ";
    }

    private String after(String keyword, @Nullable Node node) {
        return node == null ? "" : keyword + node(node);
    }

    private String list(String keyword, List<? extends Node> nodes) {
        return nodes.isEmpty() ? "" : keyword + join(nodes, this::node, ", ");
    }

    private static String names(String keyword, List<String> names) {
        return names.isEmpty() ? "" : keyword + " (" + join(names, Printer::name, ", ") + ")";
    }

    private static <T> String join(List<T> items, Function<T, String> text, String separator) {
        return items.stream().map(text).collect(Collectors.joining(separator));
    }

    private static String name(String name) {
        return SqlNames.backQuote(name);
    }

    private static String qualifier(@Nullable String name) {
        return name == null ? "" : name(name) + ".";
    }

    private static String alias(@Nullable String name) {
        return name == null ? "" : " AS " + name(name);
    }

    private static String not(boolean negated) {
        return negated ? " NOT " : " ";
    }

    private static String or(@Nullable String resolution) {
        return resolution == null ? "" : " OR " + resolution;
    }
}
