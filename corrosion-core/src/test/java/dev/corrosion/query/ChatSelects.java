package dev.corrosion.query;

import dev.corrosion.query.ChatSchema.Domain;
import dev.corrosion.query.ChatSchema.Relation;
import dev.corrosion.query.ChatSchema.Term;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Recursive grammar for one SELECT statement over a chat. Parameters are named after their domain, as in {@code
 * :ROOM0}, or {@code :ROOMS} for a JSON array. Names are reused on purpose, so SQLite rejects a few statements.
 */
final class ChatSelects {

    /** Columns of the sources of a SELECT, and those of the enclosing ones. */
    private record Scope(List<Term> own, List<Term> outer) {

        List<Term> all() {
            return concat(own, outer);
        }
    }

    private record From(String sql, Scope scope, List<String> conditions) {}

    private final Random random;
    private final ChatSchema schema;
    private final boolean parameters;

    /** Views and common table expressions in scope. The latter may hide a table. */
    private List<Relation> named;

    /** Number of further joins and subqueries. */
    private int budget;

    private int names;

    /** Percentages that differ between statements, so that rare constructs also meet each other. */
    private final int windows;

    private final int constants;
    private final int compounds;
    private final int derived;

    ChatSelects(Random random, ChatSchema schema, List<Relation> views, boolean parameters) {
        this.random = random;
        this.schema = schema;
        this.named = views;
        this.parameters = parameters;
        windows = chance(15) ? 35 : 2;
        constants = chance(15) ? 30 : 2;
        compounds = chance(20) ? 40 : 8;
        derived = chance(30) ? 65 : 15;
        budget = parameters ? pick(List.of(0, 1, 1, 1, 2, 2, 2, 3, 3, 4)) : random.nextInt(2);
    }

    /** Returns the statement with its columns. */
    Relation statement() {
        return select(List.of(), shape(), parameters ? 95 : 15);
    }

    /** Returns a join of tables with their keys or with groups, whose result is maintained row by row. */
    String simpleStatement() {
        budget = 0;
        StringBuilder from = new StringBuilder(" FROM ");
        List<Term> own = List.of();
        List<String> results = new ArrayList<>();
        for (int i = random.nextInt(3); i >= 0; i--) {
            Relation table = pick(ChatSchema.TABLES);
            Relation next = aliased(table, "t" + i);
            List<Term> left = own;
            own = concat(left, next.columns());
            from.append(
                    left.isEmpty()
                            ? next.sql()
                            : pick(" JOIN ", " JOIN ", " LEFT JOIN ") + next.sql() + on(left, next));
            results.addAll(next.names().subList(0, table.keys()));
        }
        Scope scope = new Scope(own, List.of());
        String column = pick(own).sql();
        from.append(" WHERE ").append(condition(scope, 2));
        return chance(30)
                ? "SELECT " + column + ", " + aggregate(scope, pick(own).domain()) + from + " GROUP BY " + column
                : "SELECT " + String.join(", ", results) + ", " + column + from;
    }

    private String on(List<Term> left, Relation next) {
        Scope both = new Scope(concat(left, next.columns()), List.of());
        return " ON " + link(next.columns(), left)
                + (chance(35) ? pick(" AND ", " AND ", " AND ", " OR ") + condition(both, 1) : "");
    }

    private List<Domain> shape() {
        List<Domain> shape = new ArrayList<>(List.of(Domain.ROOM, Domain.USER));
        shape.add(pick(List.of(Domain.values())));
        shape.add(Domain.NUMBER);
        Collections.shuffle(shape, random);
        return shape.subList(0, 2 + random.nextInt(3));
    }

    /** Returns a SELECT with columns of these domains, which has a filter in {@code filtered} percent of the cases. */
    private Relation select(List<Term> outer, List<Domain> shape, int filtered) {
        List<Relation> before = named;
        String with = "";
        if (spend(12)) {
            with = chance(25) ? "WITH RECURSIVE " + recursive() : "WITH " + common(outer);
            with += spend(25) ? ", " + common(outer) + " " : " ";
        }
        boolean compound = spend(compounds);
        boolean limited = chance(20);
        Core first = core(outer, shape, filtered);
        StringBuilder sql = new StringBuilder(with + first.sql());
        for (boolean more = compound; more; more = spend(20)) {
            sql.append(pick(" UNION ", " UNION ALL ", " UNION ALL ", " INTERSECT ", " EXCEPT "))
                    .append(core(outer, shape, filtered).sql());
        }
        if (limited) {
            String leading = !compound && first.plain() && spend(15)
                    ? scalar(first.scope().own(), Domain.NUMBER) + ", "
                    : "";
            sql.append(" ORDER BY ").append(leading).append(order(shape.size()));
            sql.append(" LIMIT ").append(spend(10) ? count(List.of()) : pick("1", "2", "3", "5"));
            sql.append(chance(20) ? " OFFSET 1" : "");
        }
        named = before;
        return new Relation(sql.toString(), 0, first.columns());
    }

    /** Orders by all columns, so that ties do not matter. */
    private String order(int columns) {
        return IntStream.rangeClosed(1, columns)
                .mapToObj(i -> i + pick("", " DESC"))
                .collect(Collectors.joining(", "));
    }

    private String common(List<Term> outer) {
        Relation hidden = pick(ChatSchema.TABLES);
        boolean hides = chance(20);
        Relation body = select(
                outer, hides ? hidden.columns().stream().map(Term::domain).toList() : shape(), 40);
        Relation declared = hides ? hidden : declare("c" + names++, body);
        named = concat(named, Collections.nCopies(8, declared));
        String sql = hides ? body.sql().replace(" " + hidden.sql() + " ", " main." + hidden.sql() + " ") : body.sql();
        return heading(declared, body) + pick(" AS (", " AS (", " AS MATERIALIZED (", " AS NOT MATERIALIZED (") + sql
                + ")";
    }

    /** Gives a SELECT a name, and sometimes exchanges the names of its columns. */
    Relation declare(String name, Relation body) {
        List<String> columns = new ArrayList<>(body.names());
        if (chance(30)) {
            Collections.shuffle(columns, random);
        }
        return new Relation(
                name,
                0,
                IntStream.range(0, columns.size())
                        .mapToObj(i ->
                                new Term(columns.get(i), body.columns().get(i).domain()))
                        .toList());
    }

    static String heading(Relation declared, Relation body) {
        return declared.sql()
                + (declared.names().equals(body.names()) ? "" : "(" + String.join(", ", declared.names()) + ")");
    }

    private String recursive() {
        String name = "c" + names++;
        String first = chance(30)
                ? "SELECT " + constant(Domain.ROOM) + ", " + constant(Domain.USER)
                : core(List.of(), List.of(Domain.ROOM, Domain.USER), 70).sql();
        List<Term> columns = List.of(new Term("room", Domain.ROOM), new Term("usr", Domain.USER));
        named = concat(named, Collections.nCopies(8, new Relation(name, 0, columns)));
        boolean up = random.nextBoolean();
        return "%1$s(room, usr) AS (%2$s UNION SELECT r.%3$s, %4$s FROM main.rooms r JOIN %1$s p ON r.%5$s = p.room)"
                .formatted(name, first, up ? "parent" : "room", pick("r.owner", "p.usr"), up ? "room" : "parent");
    }

    /** SELECT without WITH and ORDER BY. It is plain if it does not combine rows. */
    private record Core(String sql, List<Term> columns, Scope scope, boolean plain) {}

    private Core core(List<Term> outer, List<Domain> shape, int filtered) {
        if (names > 0 && chance(constants)) {
            return withoutTables(outer, shape);
        }
        From from = from(outer);
        Scope scope = from.scope();
        List<String> conditions = conditions(from, filtered);
        boolean aggregated = chance(22);
        boolean grouped = aggregated && chance(70);
        boolean distinct = chance(10);
        List<Term> groups = new ArrayList<>();
        List<String> groupBy = new ArrayList<>();
        List<Term> columns = new ArrayList<>();
        List<String> results = new ArrayList<>();
        for (Domain domain : shape) {
            Term column = column(scope.own(), domain);
            String sql = column.sql();
            if (grouped && chance(groups.isEmpty() ? 80 : 30)) {
                groups.add(column);
                groupBy.add(chance(20) ? String.valueOf(results.size() + 1) : sql);
            } else {
                sql = aggregated ? aggregate(scope, domain) : result(scope, column);
            }
            String name = chance(15) ? pick("room", "usr", "id", "kind") : bare(column);
            if (columns.stream().map(Term::sql).toList().contains(name)) {
                name = "n" + names++;
            }
            columns.add(new Term(name, domain));
            results.add(sql.endsWith("." + name) && sql.equals(column.sql()) ? sql : sql + " AS " + name);
            if (!aggregated && sql.equals(column.sql()) && !name.equals(bare(column)) && chance(15)) {
                conditions.add(name + " = " + constant(domain)); // the alias, unless a column has this name
            }
        }
        String sql =
                "SELECT " + (distinct ? "DISTINCT " : "") + String.join(", ", results) + from.sql() + where(conditions);
        if (grouped) {
            if (groups.isEmpty() || chance(15)) {
                groupBy.add(spend(30) ? count(scope.own()) : pick(scope.own()).sql());
            }
            sql += " GROUP BY " + String.join(", ", groupBy) + (chance(35) ? " HAVING " + having(scope, groups) : "");
        }
        return new Core(sql, columns, scope, !aggregated && !distinct);
    }

    private Core withoutTables(List<Term> outer, List<Domain> shape) {
        List<Term> columns = new ArrayList<>();
        List<String> results = new ArrayList<>();
        for (Domain domain : shape) {
            String name = "n" + names++;
            columns.add(new Term(name, domain));
            results.add((outer.isEmpty() || chance(70)
                            ? constant(domain)
                            : column(outer, domain).sql()) + " AS " + name);
        }
        return new Core("SELECT " + String.join(", ", results), columns, new Scope(List.of(), outer), false);
    }

    private String having(Scope scope, List<Term> groups) {
        Domain domain = pick(scope.own()).domain();
        return groups.isEmpty() || chance(40)
                ? aggregate(scope, domain) + pick(" = ", " >= ") + constant(domain)
                : condition(new Scope(groups, List.of()), 1);
    }

    private List<String> conditions(From from, int filtered) {
        Scope scope = from.scope();
        List<String> conditions = new ArrayList<>(from.conditions());
        boolean correlated = !scope.outer().isEmpty() && chance(75);
        if (correlated) {
            conditions.add(link(scope.own(), scope.outer()));
        }
        if (chance(correlated ? filtered / 2 : filtered)) {
            conditions.add(condition(scope, 2));
        }
        if (spend(25)) {
            conditions.add(subqueryCondition(scope));
        }
        Collections.shuffle(conditions, random);
        return conditions;
    }

    private static String where(List<String> conditions) {
        return conditions.isEmpty() ? "" : " WHERE " + String.join(" AND ", conditions);
    }

    private String result(Scope scope, Term column) {
        if (spend(15)) {
            return chance(70) ? scalar(scope.all(), column.domain()) : "(" + subqueryCondition(scope) + ")";
        } else if (chance(windows)) {
            String partition =
                    spend(15) ? count(scope.own()) : filterable(scope.own()).sql();
            return pick("count(*)", "rank()", "max(" + column.sql() + ")") + " OVER ("
                    + (chance(80) ? "PARTITION BY " + partition : "")
                    + pick("", " ORDER BY " + pick(scope.own()).sql()) + ")";
        } else if (chance(constants)) {
            return chance(50) ? constant(column.domain()) : "(" + condition(scope, 0) + ")";
        }
        return operand(chance(5) ? column(scope.all(), column.domain()) : column);
    }

    private String aggregate(Scope scope, Domain domain) {
        String column = column(scope.own(), domain).sql();
        String call = domain == Domain.NUMBER
                ? pick(
                        "count(*)",
                        "count(*)",
                        "count(" + column + ")",
                        "count(DISTINCT " + column + ")",
                        "total(" + column + ")")
                : pick("min(", "max(") + column + ")";
        return call + (chance(10) ? " FILTER (WHERE " + condition(new Scope(scope.own(), List.of()), 0) + ")" : "");
    }

    private From from(List<Term> outer) {
        Relation first = source(outer, List.of());
        String sql = first.sql();
        List<Term> own = first.columns();
        List<String> conditions = new ArrayList<>();
        for (int joins = 0; joins < 3 && spend(45); joins++) {
            Relation next = spend(8) ? nestedJoin(own) : source(outer, own);
            List<Term> left = own;
            own = concat(left, next.columns());
            List<String> shared = next.columns().stream()
                    .map(ChatSelects::bare)
                    .filter(name ->
                            left.stream().anyMatch(column -> bare(column).equals(name)))
                    .toList();
            String join = pick(
                    " JOIN ", " JOIN ", " CROSS JOIN ", " LEFT JOIN ", " LEFT JOIN ", " RIGHT JOIN ", " FULL JOIN ");
            if (!shared.isEmpty() && chance(25)) {
                String name = pick(shared);
                sql += chance(30) ? " NATURAL" + join + next.sql() : join + next.sql() + " USING (" + name + ")";
                Term merged = pick(left.stream()
                        .filter(column -> bare(column).equals(name))
                        .toList());
                own = concat(own, Collections.nCopies(2, new Term(name, merged.domain())));
            } else if (chance(15)) {
                sql += ", " + next.sql();
                conditions.add(link(next.columns(), left));
            } else {
                sql += join + next.sql() + on(left, next);
                if (join.matches(" (LEFT|RIGHT|FULL).*") && chance(25)) {
                    conditions.add(
                            pick(join.contains("RIGHT") ? left : next.columns()).sql() + " IS NULL");
                }
            }
        }
        if (chance(3)) {
            Term column = filterable(own);
            String alias = "j" + names++;
            sql += ", json_each(" + array(column.domain()) + ") " + alias;
            conditions.add(equality(column.sql(), alias + ".value"));
        }
        List<String> aliases = own.stream().map(ChatSelects::alias).toList();
        List<String> bareNames = own.stream().map(ChatSelects::bare).toList();
        // A column of an enclosing SELECT is hidden only if both its alias and its name are used again.
        List<Term> visible = outer.stream()
                .filter(column -> !bareNames.contains(bare(column)) || !aliases.contains(alias(column)))
                .map(column -> !bareNames.contains(bare(column)) && chance(15) ? unqualified(column, outer) : column)
                .toList();
        return new From(" FROM " + sql, new Scope(own, visible), conditions);
    }

    private Relation nestedJoin(List<Term> siblings) {
        Relation left = source(List.of(), siblings);
        Relation right = source(List.of(), concat(siblings, left.columns()));
        return new Relation(
                "( " + left.sql() + pick(" JOIN ", " LEFT JOIN ", " FULL JOIN ") + right.sql() + " ON "
                        + link(left.columns(), right.columns()) + ")",
                0,
                concat(left.columns(), right.columns()));
    }

    /** Returns a source with its alias, and its qualified columns. */
    private Relation source(List<Term> outer, List<Term> siblings) {
        Relation source;
        if (spend(derived)) {
            Relation body = chance(25) ? star() : select(chance(30) ? outer : List.of(), shape(), 30);
            source = new Relation("(" + body.sql() + ")", 0, body.columns());
        } else {
            source = chance(Math.min(70, 6 * named.size())) ? pick(named) : pick(ChatSchema.TABLES);
        }
        String wanted = source.keys() > 0 && chance(20) ? source.sql() : pick("m", "m", "messages", "rooms");
        boolean free = siblings.stream().noneMatch(column -> alias(column).equals(wanted));
        return aliased(source, free && chance(30) ? wanted : "t" + names++);
    }

    private Relation aliased(Relation source, String alias) {
        return new Relation(
                source.sql() + " " + (alias.equals(source.sql()) ? "" : pick("", "AS ") + alias),
                0,
                source.columns().stream()
                        .map(column -> new Term(alias + "." + column.sql(), column.domain()))
                        .toList());
    }

    /** Returns {@code SELECT *}, in which a name means the first column that has it, or {@code SELECT t.*}. */
    private Relation star() {
        From from = from(List.of());
        String alias = chance(50) ? "" : alias(pick(from.scope().own()));
        List<Term> columns = from.scope().own().stream()
                .filter(column -> alias.isEmpty() || alias(column).equals(alias))
                .map(column -> new Term(bare(column), column.domain()))
                .distinct()
                .toList();
        return new Relation(
                "SELECT " + (alias.isEmpty() ? "*" : alias + ".*") + from.sql() + where(conditions(from, 30)),
                0,
                columns);
    }

    /** Returns a condition between two sets of columns. */
    private String link(List<Term> these, List<Term> those) {
        Term one = filterable(these);
        Term other = column(those, one.domain());
        return switch (random.nextInt(24)) {
            case 0 -> "(" + link(these, those) + " OR " + link(these, those) + ")";
            case 1, 2 -> link(these, those) + " AND " + link(these, those);
            case 3 ->
                one.sql() + " IN (" + other.sql() + ", "
                        + pick(
                                constant(one.domain()),
                                column(those, one.domain()).sql()) + ")";
            case 4 -> one.sql() + pick(" < ", " <> ") + other.sql();
            default -> equality(operand(one), operand(other));
        };
    }

    private String condition(Scope scope, int depth) {
        if (depth > 0 && chance(25)) {
            String left = condition(scope, depth - 1);
            return switch (random.nextInt(12)) {
                case 0 -> "NOT (" + left + ")";
                case 1 -> "(" + left + ")" + pick(" IS NOT TRUE", " IS NULL", " = 0", " IS TRUE");
                case 2 -> "CASE WHEN " + left + " THEN 1 ELSE " + condition(scope, 0) + " END";
                case 3, 4, 5 -> left + " AND " + condition(scope, depth - 1);
                default -> "(" + left + " OR " + condition(scope, depth - 1) + ")";
            };
        } else if (spend(25)) {
            return subqueryCondition(scope);
        }
        Term term = filterable(chance(10) ? scope.all() : scope.own());
        Term second = filterable(scope.own());
        Domain domain = term.domain();
        String column = operand(chance(25) ? unqualified(term, scope.own()) : term);
        String value = operand(new Term(constant(domain), domain));
        String row = "(" + value + ", " + constant(second.domain()) + ")";
        return switch (random.nextInt(36)) {
            case 0, 1, 2 ->
                column + in() + "(" + value + pick("", ", " + constant(domain), ", " + constant(domain)) + ")";
            case 3, 4 ->
                value + in() + "(" + column + ", " + column(scope.own(), domain).sql() + ")";
            case 5 -> equality("(" + column + ", " + second.sql() + ")", row);
            case 6 ->
                "(" + column + ", " + second.sql() + ")" + in() + pick("(VALUES ", "(") + row
                        + pick("", ", (" + constant(domain) + ", " + constant(second.domain()) + ")") + ")";
            case 7, 8 -> "(" + pick(value, value, column) + " IS NULL OR " + equality(column, value) + ")";
            case 9 -> column + in() + "(SELECT value FROM json_each(" + array(domain) + "))";
            case 10 -> column + pick(" <> ", " IS NOT ", " > ", " IS DISTINCT FROM ", " LIKE ") + value;
            case 11 -> column + pick(" IS NULL", " ISNULL", " NOT NULL", " IS TRUE", " = TRUE", " IS NOT NULL");
            case 12 -> link(scope.own(), scope.all());
            case 13 -> // these look like equalities, but other operators take precedence
                pick("NOT ", second.sql() + " BETWEEN 0 AND ", "0 = ", second.sql() + " < ") + column + " = " + value;
            case 14 -> pick(column, "NOT " + column, column + " IS FALSE", equality(column, pick("TRUE", "FALSE")));
            case 15 ->
                "(" + pick(column + in() + "()", "FALSE", equality(value, pick("1", "'a'", "TRUE"))) + " OR "
                        + condition(scope, 0) + ")";
            case 16 -> // more alternatives than one factor takes
                Stream.generate(() -> filterable(scope.own()))
                        .limit(7)
                        .map(filter -> "(" + filter.sql() + " = " + constant(filter.domain()) + " OR "
                                + pick(scope.own()).sql() + ")")
                        .collect(Collectors.joining(" AND ", "(", ")"));
            default -> equality(column, value);
        };
    }

    private String subqueryCondition(Scope scope) {
        Term column = filterable(scope.own());
        Term second = filterable(scope.own());
        List<Domain> one = List.of(column.domain());
        List<Term> outer = chance(25) ? scope.all() : List.of();
        return switch (random.nextInt(12)) {
            case 0, 1, 2, 3 ->
                operand(column) + in() + "(" + select(outer, one, 75).sql() + ")";
            case 4 ->
                constant(column.domain()) + in() + "("
                        + select(scope.all(), one, 30).sql() + ")";
            case 5 ->
                "(" + column.sql() + ", " + second.sql() + ")" + in() + "("
                        + select(outer, List.of(column.domain(), second.domain()), 70)
                                .sql() + ")";
            case 6, 7, 8 ->
                pick("", "", "NOT ") + "EXISTS (" + select(scope.all(), one, 90).sql() + ")";
            case 9 -> equality(constant(column.domain()), scalar(scope.all(), column.domain()));
            default -> equality(operand(column), scalar(chance(50) ? scope.all() : outer, column.domain()));
        };
    }

    private String scalar(List<Term> outer, Domain domain) {
        if (chance(50)) {
            return "(" + core(outer, List.of(domain), 60).sql() + " ORDER BY " + order(1) + pick(")", " LIMIT 1)");
        }
        From from = from(outer);
        return "(SELECT " + aggregate(from.scope(), domain) + from.sql() + where(conditions(from, 60)) + ")";
    }

    private String count(List<Term> outer) {
        From from = from(outer);
        return "(SELECT count(*)" + from.sql() + where(conditions(from, 70)) + ")";
    }

    private String in() {
        return chance(20) ? " NOT IN " : " IN ";
    }

    private String equality(String one, String other) {
        String operator = chance(75) ? " = " : pick(" IS ", " IS ", " == ", " IS NOT DISTINCT FROM ");
        return chance(65) ? one + operator + other : other + operator + one;
    }

    /** Returns the term, sometimes in another spelling, or with another affinity, collation or value. */
    private String operand(Term term) {
        String sql = term.sql();
        return switch (random.nextInt(70)) {
            case 0 -> "+" + sql;
            case 1 -> "(" + sql + ")";
            case 2 -> "CAST(" + sql + pick(" AS TEXT)", " AS INTEGER)");
            case 3 -> sql + (schema.mixed ? pick(" COLLATE NOCASE", " COLLATE BINARY") : " COLLATE BINARY");
            case 4 -> "coalesce(" + sql + ", " + constant(term.domain()) + ")";
            case 5 -> sql.toUpperCase(Locale.ROOT);
            case 6 -> sql.replaceFirst("\\.([a-z]\\w*)$", pick(".\"$1\"", ".[$1]", ".`$1`"));
            default -> sql;
        };
    }

    private String constant(Domain domain) {
        return parameters && chance(88) ? ":" + domain + random.nextInt(2) : ChatSchema.literal(schema.value(domain));
    }

    private String array(Domain domain) {
        return parameters ? ":" + domain + "S" : "'[1, \"a\"]'";
    }

    /** Returns a column, mostly a user or a room. */
    private Term filterable(List<Term> columns) {
        return chance(15) ? pick(columns) : column(columns, chance(55) ? Domain.ROOM : Domain.USER);
    }

    private Term column(List<Term> columns, Domain domain) {
        List<Term> matching =
                columns.stream().filter(column -> column.domain() == domain).toList();
        return pick(matching.isEmpty() || chance(3) ? columns : matching);
    }

    private static Term unqualified(Term column, List<Term> scope) {
        long same =
                scope.stream().filter(other -> bare(other).equals(bare(column))).count();
        return same == 1 ? new Term(bare(column), column.domain()) : column;
    }

    private static String bare(Term column) {
        return column.sql().substring(column.sql().indexOf('.') + 1);
    }

    private static String alias(Term column) {
        return column.sql().substring(0, Math.max(0, column.sql().indexOf('.')));
    }

    private boolean spend(int percent) {
        if (budget == 0 || !chance(percent)) {
            return false;
        }
        budget--;
        return true;
    }

    private boolean chance(int percent) {
        return random.nextInt(100) < percent;
    }

    private String pick(String... choices) {
        return pick(List.of(choices));
    }

    private <T> T pick(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    private static <T> List<T> concat(List<T> first, List<T> second) {
        return Stream.concat(first.stream(), second.stream()).toList();
    }
}
