package dev.corrosion.store.sqlite.rewrite;

import dev.corrosion.sql.SqlNames;
import dev.corrosion.sql.TableColumn;
import dev.corrosion.sql.syntax.Expr;
import dev.corrosion.sql.syntax.Operator;
import dev.corrosion.sql.syntax.Select;
import dev.corrosion.sql.syntax.Write;
import dev.corrosion.store.sqlite.rewrite.Scope.Source;
import dev.corrosion.store.sqlite.rewrite.TypedSql.Reference;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the assignments of an UPDATE or upsert that set an integer or decimal column to itself plus or minus a value, and makes them
 * call functions that tell the triggers so.
 */
public final class Increments {

    /** SQL function that notes the new value of an incremented cell, and returns it. Its further arguments are the {@link #label}, the value that an upsert has not inserted, the old value, and the key. */
    public static final String UPDATING = "corrosion_adding";

    /**
     * SQL function that notes a value which an incrementing upsert may insert, and returns it. Its further arguments are the {@link
     * #label}, the amount that the upsert adds, and its sign; the amount is NULL if it is the value.
     */
    public static final String INSERTING = "corrosion_inserting";

    /** Stands between the table and the column in a {@link #label}. */
    public static final char SEPARATOR = '\u001f';

    private static final String EXCLUDED = "excluded";

    /** Marks a value that an upsert inserts into a column which it would otherwise increment. */
    interface Counter {
        /** Returns the marked value. The row gives the SQL for the inserted value of another column. */
        String inserted(String value, UnaryOperator<String> row);
    }

    /** An operand of a sum. */
    private record Term(Expr value, boolean isSubtracted) {}

    private final TypedSql sql;
    private final Edits edits;
    private final String table;
    private final String alias;
    private final boolean isUpsert;

    /** The conditions that each written row meets. */
    private final List<Expr> conditions;

    Increments(TypedSql sql, Edits edits, Write write, String table, String alias) {
        this.conditions = write instanceof Write.Update update && update.from() != null && update.where() != null
                ? update.where().conjuncts()
                : List.of();
        this.sql = sql;
        this.edits = edits;
        this.table = table;
        this.alias = alias;
        this.isUpsert = write instanceof Write.Insert;
    }

    /** Marks the value that a column is set to, if that is an increment. */
    void markUpdate(Column column, Expr value) {
        TableColumn declared = column.declared();
        if (declared == null || amounts(column, value).isEmpty() || key().isEmpty()) {
            return;
        }
        String arguments = Stream.concat(Stream.of(column.name()), key().stream())
                .map(name -> SqlNames.quote(alias) + "." + SqlNames.quote(name))
                .collect(Collectors.joining(", "));
        edits.replace(
                value,
                UPDATING + "(" + edits.text(value) + ", " + label(declared) + ", "
                        + (isUpsert ? EXCLUDED + "." + SqlNames.quote(column.name()) : "NULL") + ", " + arguments
                        + ")");
    }

    /**
     * Returns what marks the values that an upsert inserts into a column; null unless it increments that column.
     *
     * <p>The inserted value counts as an increment from zero. But in {@code VALUES (?, 99) ... SET n = n - 1}, two inserts must give 98,
     * so an amount that the insert knows counts from the value without it.
     *
     * @param stored returns SQL for an amount as the column would store it
     */
    @Nullable Counter ofInsert(Column column, Expr value, Function<Expr, String> stored) {
        TableColumn declared = column.declared();
        List<Term> amounts = amounts(column, value);
        if (declared == null || amounts.isEmpty()) {
            return null;
        }
        Term only = amounts.get(0);
        String other = amounts.size() == 1
                        && only.value().bare() instanceof Expr.Name name
                        && tableOf(name).equals(EXCLUDED)
                ? SqlNames.lower(name.column())
                : column.name();
        String constant = amounts.size() == 1 && isConstant(only.value()) ? stored.apply(only.value()) : "NULL";
        String sign = only.isSubtracted() ? "-1" : "1";
        return (inserted, row) -> INSERTING + "(" + inserted + ", " + label(declared) + ", "
                + (other.equals(column.name()) ? constant : row.apply(other)) + ", " + sign + ")";
    }

    /** The row of a trigger is the same for the whole statement. */
    private boolean isConstant(Expr value) {
        return !value.has(Select.class)
                && edits.isRepeatable(value)
                && value.all(Expr.Name.class).stream().allMatch(name -> {
                    Reference reference = sql.column(name);
                    Source source = reference == null ? null : reference.source();
                    return source != null
                            && source.isWrittenRow()
                            && !source.name().equals(EXCLUDED);
                });
    }

    private String label(TableColumn column) {
        return SqlNames.literal(table + SEPARATOR + column.name());
    }

    /** Returns what a value adds to its column; nothing if it is no increment. */
    private List<Term> amounts(Column column, Expr assigned) {
        Expr value = described(assigned);
        if (!(value.bare() instanceof Expr.Binary)
                || column.isKey()
                || !(column.type().isDecimal() || column.type().kind() == ValueType.Kind.INTEGER)) {
            return List.of();
        }
        List<Term> amounts = new ArrayList<>();
        int itself = 0;
        Deque<Term> open = new ArrayDeque<>(List.of(new Term(value, false)));
        while (!open.isEmpty()) {
            Term term = open.pop();
            if (term.value().bare() instanceof Expr.Binary sum
                    && (sum.operator() == Operator.ADD || sum.operator() == Operator.SUBTRACT)) {
                open.push(new Term(sum.right(), term.isSubtracted() != (sum.operator() == Operator.SUBTRACT)));
                open.push(new Term(sum.left(), term.isSubtracted()));
            } else if (!term.isSubtracted() && isItself(column, term.value())) {
                itself++;
            } else {
                amounts.add(term);
            }
        }
        return itself == 1 && !dependOn(column, amounts) ? amounts : List.of();
    }

    /** The PostgreSQL port calculates with functions of its own, and writes {@code iif(1, calculation, the same with + and -)}. */
    private static Expr described(Expr value) {
        return value instanceof Expr.Call call
                        && call.name().equals("iif")
                        && call.arguments().size() == 3
                        && call.arguments().get(0) instanceof Expr.Literal condition
                        && condition.text().equals("1")
                ? call.arguments().get(2)
                : value;
    }

    private boolean isItself(Column column, Expr value) {
        if (value.bare() instanceof Expr.Call call && isZeroForNull(call)) {
            return isItself(column, call.arguments().get(0));
        } else if (value.bare() instanceof Expr.Cast cast && cast.type().equalsIgnoreCase("numeric")) {
            return isItself(column, cast.value()); // as the dialect for Hibernate writes a decimal
        }
        Reference reference = sql.column(value);
        Source source = reference == null ? null : reference.source();
        return source != null && isStored(column, reference) && isWrittenRow(source.name());
    }

    /** For a join, Hibernate names the table again after FROM, and reads the written row under that alias. */
    private boolean isWrittenRow(String source) {
        Set<String> both = new HashSet<>(List.of(source, SqlNames.lower(alias)));
        Set<String> equal = new HashSet<>();
        for (Expr condition : conditions) {
            if (condition.bare() instanceof Expr.Binary test && test.operator() == Operator.EQUAL) {
                List<Expr> left = test.left().row();
                List<Expr> right = test.right().row();
                for (int i = 0; i < Math.min(left.size(), right.size()); i++) {
                    if (left.get(i).bare() instanceof Expr.Name one
                            && right.get(i).bare() instanceof Expr.Name other
                            && one.column().equalsIgnoreCase(other.column())
                            && both.equals(new HashSet<>(List.of(tableOf(one), tableOf(other))))) {
                        equal.add(SqlNames.lower(one.column()));
                    }
                }
            }
        }
        return both.size() == 1 || equal.contains("rowid") || equal.containsAll(key());
    }

    private static String tableOf(Expr.Name name) {
        return SqlNames.lower(Objects.requireNonNullElse(name.table(), ""));
    }

    private List<String> key() {
        return sql.catalog.keys(table).keys().get(0).columns();
    }

    private static boolean isZeroForNull(Expr.Call call) {
        return Set.of("coalesce", "ifnull").contains(SqlNames.lower(call.name()))
                && call.arguments().size() == 2
                && call.arguments().get(1).bare() instanceof Expr.Literal zero
                && zero.text().matches("0*\\.?0*");
    }

    /** Returns whether a name reads the column from the table. The row of an upsert or a trigger has values of its own. */
    private boolean isStored(Column column, @Nullable Reference name) {
        Source source = name == null ? null : name.source();
        return name != null
                && source != null
                && !source.isWrittenRow()
                && table.equals(source.table())
                && name.column().name().equals(column.name());
    }

    /** Follows the columns of subqueries to their values. */
    private boolean dependOn(Column column, List<Term> amounts) {
        Set<Expr> seen = Collections.newSetFromMap(new IdentityHashMap<>());
        Deque<Expr> open = new ArrayDeque<>();
        amounts.forEach(term -> open.add(term.value()));
        while (!open.isEmpty()) {
            for (Expr.Name name : open.pop().all(Expr.Name.class)) {
                Reference reference = sql.references.get(name);
                if (isStored(column, reference)) {
                    return true;
                } else if (reference != null) {
                    reference.column().values().stream().filter(seen::add).forEach(open::add);
                }
            }
        }
        return false;
    }
}
