package dev.corrosion.sql.syntax;

import dev.corrosion.sql.syntax.From.Join;
import dev.corrosion.sql.syntax.Select.CommonTable;
import dev.corrosion.sql.syntax.Select.Compound;
import dev.corrosion.sql.syntax.Select.Result;
import dev.corrosion.sql.syntax.Select.SortKey;
import dev.corrosion.sql.syntax.Select.Window;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Parses queries, and the clauses that writes share with them. A method for an optional clause reads its keyword too. */
final class QueryParser {

    private static final Set<String> QUERIES = Cursor.words("SELECT VALUES WITH");
    private static final Set<String> NULLS = Cursor.words("FIRST LAST");
    private static final Set<String> UNITS = Cursor.words("ROWS RANGE GROUPS");
    private static final Set<String> DIRECTIONS = Cursor.words("PRECEDING FOLLOWING");
    private static final Set<String> PEERS = Cursor.words("GROUP TIES");

    final ExpressionParser expressions;
    private final Cursor in;

    QueryParser(Cursor in) {
        this.in = in;
        this.expressions = new ExpressionParser(in, this);
    }

    boolean isSubquery() {
        return in.is("(") && QUERIES.contains(in.word(1));
    }

    /** Reads a query in parentheses, which are not part of its span. */
    Select subquery() throws UnknownSyntaxException {
        int outer = in.enter();
        in.expect("(");
        Select select = select();
        in.expect(")");
        in.leave(outer);
        return select;
    }

    Select select() throws UnknownSyntaxException {
        return select(in.start(), with());
    }

    /** Reads the rest of a query. */
    Select select(int start, List<CommonTable> with) throws UnknownSyntaxException {
        List<Select.Term> terms = new ArrayList<>(List.of(term()));
        List<Compound> compounds = new ArrayList<>();
        for (Compound compound = compound(); compound != null; compound = compound()) {
            compounds.add(compound);
            terms.add(term());
        }
        List<SortKey> order = order();
        Select.Limit limit = limit();
        return new Select(in.since(start), with, List.copyOf(terms), List.copyOf(compounds), order, limit);
    }

    List<CommonTable> with() throws UnknownSyntaxException {
        if (!in.take("WITH")) {
            return List.of();
        }
        in.take("RECURSIVE");
        List<CommonTable> tables = new ArrayList<>();
        do {
            int start = in.start();
            String name = in.name();
            List<String> columns = in.names();
            in.expect("AS");
            boolean negated = in.take("NOT");
            Boolean materialized = in.take("MATERIALIZED") ? Boolean.valueOf(!negated) : null;
            Select select = subquery();
            tables.add(new CommonTable(in.since(start), name, columns, materialized, select));
        } while (in.take(","));
        return List.copyOf(tables);
    }

    private @Nullable Compound compound() {
        if (in.take("UNION")) {
            return in.take("ALL") ? Compound.UNION_ALL : Compound.UNION;
        }
        return in.take("INTERSECT") ? Compound.INTERSECT : in.take("EXCEPT") ? Compound.EXCEPT : null;
    }

    private Select.Term term() throws UnknownSyntaxException {
        int start = in.start();
        if (in.take("VALUES")) {
            List<Expr.Parentheses> rows = new ArrayList<>();
            do {
                rows.add(expressions.parentheses());
            } while (in.take(","));
            return new Select.Values(in.since(start), List.copyOf(rows));
        }
        in.expect("SELECT");
        boolean distinct = !in.take("ALL") && in.take("DISTINCT");
        List<Result> results = results();
        From from = in.take("FROM") ? from() : null;
        Expr where = expressions.after("WHERE");
        List<Expr> groupBy = in.take("GROUP", "BY") ? expressions.list() : List.of();
        Expr having = expressions.after("HAVING");
        List<Select.NamedWindow> windows = windows();
        return new Select.Core(in.since(start), distinct, results, from, where, groupBy, having, windows);
    }

    List<Result> results() throws UnknownSyntaxException {
        List<Result> results = new ArrayList<>();
        do {
            int start = in.start();
            String table = in.word(1).equals(".") && in.word(2).equals("*") ? expressions.qualifier() : null;
            if (in.take("*")) {
                results.add(new Select.AllColumns(in.since(start), table));
            } else {
                Expr value = expressions.expression();
                String alias = in.alias();
                results.add(new Select.ResultColumn(in.since(start), value, alias));
            }
        } while (in.take(","));
        return List.copyOf(results);
    }

    From from() throws UnknownSyntaxException {
        int outer = in.enter();
        int start = in.start();
        List<From.Item> items = new ArrayList<>(List.of(item(start, Set.of())));
        while (in.is(",") || in.is("JOIN") || Cursor.JOIN_WORDS.contains(in.word())) {
            int ofJoin = in.start();
            Set<String> words = new HashSet<>();
            while (!in.take(",") && !in.take("JOIN")) {
                words.add(in.expect(Cursor.JOIN_WORDS));
            }
            items.add(item(ofJoin, words));
        }
        in.leave(outer);
        return new From(in.since(start), List.copyOf(items));
    }

    private From.Item item(int start, Set<String> joinWords) throws UnknownSyntaxException {
        int ofSource = in.start();
        Node rows;
        if (isSubquery()) {
            rows = subquery();
        } else if (in.take("(")) {
            rows = from();
            in.expect(")");
        } else {
            rows = table();
        }
        From.Source source = source(ofSource, rows, in.alias());
        Expr on = isUpsert() ? null : expressions.after("ON");
        List<String> using = in.take("USING") ? in.names() : List.of();
        return new From.Item(in.since(start), join(joinWords), joinWords.contains("NATURAL"), source, on, using);
    }

    /** SQLite would take this for the condition of a join, and fail, unless the node gives the rows their ids. */
    private boolean isUpsert() {
        return in.is("ON")
                && in.word(1).equals("CONFLICT")
                && (in.word(2).equals("DO") || in.word(2).equals("("));
    }

    /** SQLite takes the words in any order, and LEFT RIGHT for FULL. */
    private static Join join(Set<String> words) {
        if (words.contains("FULL") || (words.contains("LEFT") && words.contains("RIGHT"))) {
            return Join.FULL;
        }
        if (words.contains("LEFT") || words.contains("RIGHT")) {
            return words.contains("LEFT") ? Join.LEFT : Join.RIGHT;
        }
        return words.contains("CROSS") ? Join.CROSS : Join.INNER;
    }

    /** Reads the rest of a source, which is the choice of its index. */
    From.Source source(int start, Node rows, @Nullable String alias) throws UnknownSyntaxException {
        int ofIndex = in.start();
        boolean namesIndex = in.take("INDEXED", "BY");
        if (namesIndex) {
            in.name();
        }
        Span index = namesIndex || in.take("NOT", "INDEXED") ? in.since(ofIndex) : null;
        return new From.Source(in.since(start), rows, alias, index);
    }

    From.Table table() throws UnknownSyntaxException {
        From.Table table = tableName();
        if (!in.is("(")) {
            return table;
        }
        Expr.Parentheses arguments = expressions.parentheses();
        return new From.Table(in.since(table.span().start()), table.schema(), table.name(), arguments);
    }

    From.Table tableName() throws UnknownSyntaxException {
        int start = in.start();
        String schema = in.word(1).equals(".") ? expressions.qualifier() : null;
        String name = in.name();
        return new From.Table(in.since(start), schema, name, null);
    }

    List<SortKey> order() throws UnknownSyntaxException {
        return in.take("ORDER", "BY") ? sortKeys() : List.of();
    }

    List<SortKey> sortKeys() throws UnknownSyntaxException {
        List<SortKey> keys = new ArrayList<>();
        do {
            Expr value = expressions.expression();
            boolean descending = !in.take("ASC") && in.take("DESC");
            boolean nullsLast = in.take("NULLS") ? in.expect(NULLS).equals("LAST") : descending;
            keys.add(new SortKey(in.since(value.span().start()), value, descending, nullsLast));
        } while (in.take(","));
        return List.copyOf(keys);
    }

    Select.@Nullable Limit limit() throws UnknownSyntaxException {
        int start = in.start();
        Expr first = expressions.after("LIMIT");
        if (first == null) {
            return null;
        }
        Expr count = expressions.after(",");
        Expr offset = count == null ? expressions.after("OFFSET") : first;
        return new Select.Limit(in.since(start), count == null ? first : count, offset);
    }

    private List<Select.NamedWindow> windows() throws UnknownSyntaxException {
        if (!in.take("WINDOW")) {
            return List.of();
        }
        List<Select.NamedWindow> windows = new ArrayList<>();
        do {
            int start = in.start();
            String name = in.name();
            in.expect("AS");
            Window window = window();
            windows.add(new Select.NamedWindow(in.since(start), name, window));
        } while (in.take(","));
        return List.copyOf(windows);
    }

    Window window() throws UnknownSyntaxException {
        int start = in.start();
        if (!in.take("(")) {
            String name = in.name();
            return new Window(in.since(start), name, true, List.of(), List.of(), null);
        }
        String base = in.isName(0) && !in.is("PARTITION") && !UNITS.contains(in.word()) ? in.name() : null;
        List<Expr> partition = in.take("PARTITION", "BY") ? expressions.list() : List.of();
        List<SortKey> order = order();
        Select.Frame frame = in.is(")") ? null : frame();
        in.expect(")");
        return new Window(in.since(start), base, false, partition, order, frame);
    }

    private Select.Frame frame() throws UnknownSyntaxException {
        int start = in.start();
        String unit = in.expect(UNITS);
        List<Expr> distances = new ArrayList<>();
        if (in.take("BETWEEN")) {
            bound(distances);
            in.expect("AND");
        }
        bound(distances);
        if (in.take("EXCLUDE") && !in.take("NO", "OTHERS") && !in.take("CURRENT", "ROW")) {
            in.expect(PEERS);
        }
        return new Select.Frame(in.since(start), unit, List.copyOf(distances));
    }

    private void bound(List<Expr> distances) throws UnknownSyntaxException {
        if (in.take("CURRENT", "ROW")) {
            return;
        }
        if (!in.take("UNBOUNDED")) {
            distances.add(expressions.expression());
        }
        in.expect(DIRECTIONS);
    }
}
