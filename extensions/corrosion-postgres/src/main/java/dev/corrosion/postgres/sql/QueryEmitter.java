package dev.corrosion.postgres.sql;

import static dev.corrosion.postgres.type.PgType.BOOL;
import static dev.corrosion.postgres.type.PgType.JSONB;

import dev.corrosion.postgres.sql.routines.Lists;
import dev.corrosion.sql.SqlNames;
import java.util.List;
import java.util.StringJoiner;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Writes a typed query or write in the SQL of SQLite. */
final class QueryEmitter {
    private final ExpressionEmitter expressions = new ExpressionEmitter(this);
    private final IndexRanges ranges = new IndexRanges(expressions);

    /** Whether an outer join was written, after which any column may be null. */
    private boolean outerJoin;

    String statement(Query query) {
        return query(query, true);
    }

    String subquery(Query query) {
        return '(' + query(query, false) + ')';
    }

    /** Only the results of the outermost query have the names that the client sees. */
    private String query(Query query, boolean outermost) {
        if (query instanceof Query.Select select) {
            return select(select, outermost, outermost && !select.distinct());
        } else if (query instanceof Query.With with) {
            String tables = Lists.join(
                    with.tables(),
                    table -> SqlNames.backQuote(table.name())
                            + (table.materialized() ? " AS MATERIALIZED " : " AS ")
                            + subquery(table.query()));
            return "WITH " + tables + ' '
                    + (with.body() instanceof Query.With
                            ? operand(with.body(), outermost)
                            : query(with.body(), outermost));
        } else if (query instanceof Query.Rows rows) {
            return "VALUES " + Lists.join(rows.rows(), row -> '(' + Lists.join(row, expressions::value) + ')');
        } else if (query instanceof Query.SetOperation operation) {
            Query left = operation.left();
            return (left instanceof Query.SetOperation ? query(left, outermost) : operand(left, outermost))
                    + ' '
                    + operation.operator()
                    + ' '
                    + operand(operation.right(), false);
        }
        String write = query instanceof Query.Insert insert ? insert(insert) : change((Query.Change) query);
        return query.fields().isEmpty() ? write : write + " RETURNING " + fields(query.fields(), true, true);
    }

    private String operand(Query query, boolean named) {
        if (query instanceof Query.Select select && select.range().equals(Query.Range.ALL)) {
            return select(select, named, false);
        }
        Query.Derived rows = new Query.Derived(query, "the operand");
        return select(new Query.Select(rows.fields(), rows, null), named, false);
    }

    /** Values that are sent go to the codecs without being compared, and those read all stored forms. */
    private String fields(List<Query.Field> fields, boolean named, boolean sent) {
        StringJoiner sql = new StringJoiner(",").setEmptyValue("NULL AS `no columns`");
        for (int i = 0; i < fields.size(); i++) {
            Expr value = fields.get(i).value();
            if (value instanceof Expr.Star star) {
                String source = star.source();
                sql.add(source == null ? "*" : SqlNames.backQuote(source) + ".*");
                continue;
            }
            String text = sent && value.type() != JSONB ? expressions.anyForm(value) : expressions.equated(value);
            sql.add(text + " AS " + SqlNames.backQuote(named ? fields.get(i).name() : Query.column(i)));
        }
        return sql.toString();
    }

    private String select(Query.Select select, boolean named, boolean sent) {
        Query.From tables = select.from();
        String from = tables == null ? "" : " FROM " + from(tables);

        StringBuilder sql = new StringBuilder(select.distinct() ? "SELECT DISTINCT " : "SELECT ");
        sql.append(fields(select.fields(), named, sent)).append(from).append(ranges.where(select, from));
        Query.Groups groups = select.groups();
        if (groups != null) {
            sql.append(keys(" GROUP BY ", groups.keys())).append(condition(" HAVING ", groups.having()));
        }
        sql.append(order(select.range().order()));
        Expr limit = select.range().limit();
        Expr offset = select.range().offset();

        if (limit != null || offset != null) {
            sql.append(" LIMIT ").append(limit == null ? "-1" : expressions.value(limit));
        }
        return offset == null ? sql.toString() : sql + " OFFSET " + expressions.value(offset);
    }

    private String condition(String clause, @Nullable Expr condition) {
        return condition == null ? "" : clause + ranges.condition(condition, List.of());
    }

    String keys(String clause, List<Expr> keys) {
        return keys.isEmpty() ? "" : clause + Lists.join(keys, this::key);
    }

    /** SQLite takes a constant integer, also one to which it reduces a condition, for the number of a result. */
    private String key(Expr value) {
        String sql = expressions.sorted(List.of(value)).get(0);
        boolean reducible = value.raw() instanceof Expr.Constant
                || (value.raw() instanceof Expr.Call call
                        && call.routine().template().equals("#1"))
                || (value.type() == BOOL && !(value instanceof Expr.Column));
        return reducible ? "coalesce(" + sql + ",NULL)" : sql;
    }

    String order(List<Expr.Order> order) {
        return order.isEmpty() ? "" : " ORDER BY " + Lists.join(order, this::term);
    }

    private String term(Expr.Order term) {
        boolean notNull = !outerJoin && term.value().raw() instanceof Expr.Column column && column.notNull();
        return key(term.value())
                + (term.descending() ? " DESC" : "")
                + (notNull ? "" : term.nullsFirst() ? " NULLS FIRST" : " NULLS LAST");
    }

    private String from(Query.From from) {
        if (from instanceof Query.Table table) {
            String schema = table.schema();
            return (schema == null ? "" : SqlNames.backQuote(schema) + '.')
                    + SqlNames.backQuote(table.name())
                    + (table.name().equals(table.source()) ? "" : " AS " + SqlNames.backQuote(table.source()));
        } else if (from instanceof Query.Derived derived) {
            String rows = subquery(derived.query());
            // SQLite would calculate a value anew for each of its uses
            boolean random = derived.query().values().stream().anyMatch(value -> value.contains(Expr::isRandom));
            return (random ? "(WITH `the values` AS MATERIALIZED " + rows + " SELECT * FROM `the values`)" : rows)
                    + " AS " + SqlNames.backQuote(derived.source());
        } else if (from instanceof Query.Elements elements) {
            return "json_each(" + expressions.value(elements.array()) + ") AS " + SqlNames.backQuote(elements.source());
        }
        Query.Join join = (Query.Join) from;
        boolean inner = join.side() == Syntax.Side.INNER;
        outerJoin |= !inner;
        boolean nested =
                join.right() instanceof Query.Join && (!inner || join.on() != null || keepsRight(join.right()));
        return from(join.left()) + ' ' + join.side() + " JOIN "
                + (nested ? '(' + from(join.right()) + ')' : from(join.right())) + condition(" ON ", join.on());
    }

    private static boolean keepsRight(Query.From from) {
        return from instanceof Query.Join join
                && (join.side() == Syntax.Side.RIGHT || join.side() == Syntax.Side.FULL || keepsRight(join.left()));
    }

    /** Writes a subquery that must not have more than one row. SQLite would take the first. */
    String single(Query query) {
        if (query instanceof Query.Select select) {
            Query.Groups groups = select.groups();
            Expr limit = select.range().limit();
            if (select.from() == null
                    || (groups != null && groups.keys().isEmpty())
                    || (limit != null && limit.plain().equals(Expr.of(1)))) {
                return subquery(query);
            }
        }
        String error = RaisedErrors.raise("21000", "a subquery that is used as a value has more than one row");
        String values = IntStream.range(0, query.fields().size())
                .mapToObj(i -> "iif(count(*)>1," + error + ",max(" + Query.column(i) + "))")
                .collect(Collectors.joining(","));
        return "(SELECT " + values + " FROM (SELECT * FROM " + subquery(query) + " LIMIT 2))";
    }

    private static String names(List<String> names) {
        return names.isEmpty() ? "" : '(' + Lists.join(names, SqlNames::backQuote) + ')';
    }

    private String insert(Query.Insert insert) {
        String sql = "INSERT INTO " + SqlNames.backQuote(insert.table());
        Query rows = insert.rows();
        Query.Conflict conflict = insert.conflict();
        if (rows == null) {
            return sql + " DEFAULT VALUES";
        }
        sql += names(insert.columns()) + ' ';
        if (conflict != null && !conflict.unique().isEmpty()) {
            String error = RaisedErrors.raise("21000", "ON CONFLICT DO UPDATE has several rows with the same key");
            sql += "SELECT * FROM (WITH `new rows` AS MATERIALIZED " + subquery(rows)
                    + " SELECT * FROM `new rows` WHERE iif(EXISTS (SELECT 1 FROM `new rows` GROUP BY "
                    + Lists.join(conflict.unique(), Query::column) + " HAVING count(*)>1)," + error + ",1)) WHERE 1";
        } else {
            // the condition tells SQLite that ON does not belong to a join
            sql += rows instanceof Query.Rows ? query(rows, false) : "SELECT * FROM " + subquery(rows) + " WHERE 1";
        }
        if (conflict == null) {
            return sql;
        }
        String action = conflict.assignments().isEmpty() ? "NOTHING" : "UPDATE" + assignments(conflict.assignments());
        return sql + " ON CONFLICT" + names(conflict.key()) + " DO " + action + condition(" WHERE ", conflict.where());
    }

    private String assignments(List<Query.Assignment> assignments) {
        return " SET "
                + Lists.join(
                        assignments,
                        set -> (set.columns().size() == 1
                                        ? SqlNames.backQuote(set.columns().get(0))
                                        : names(set.columns()))
                                + '='
                                + PlainSums.assigned(set, expressions));
    }

    private String change(Query.Change change) {
        String table = SqlNames.backQuote(change.table());
        Query.From from = change.from();
        String rows = (from == null ? "" : " FROM " + from(from)) + condition(" WHERE ", change.where());
        return change.assignments().isEmpty()
                ? "DELETE FROM " + table + (from == null ? rows : " WHERE EXISTS (SELECT 1" + rows + ')')
                : "UPDATE " + table + assignments(change.assignments()) + rows;
    }
}
