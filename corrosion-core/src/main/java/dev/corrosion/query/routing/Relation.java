package dev.corrosion.query.routing;

import dev.corrosion.query.plan.Expressions;
import dev.corrosion.sql.SqlNames;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * What is known about the rows of a table, view or subquery.
 *
 * @param columns empty if they are unknown
 * @param facts hold for each row
 */
record Relation(List<Output> columns, Facts facts) {

    static final Relation UNKNOWN = new Relation(List.of(), Facts.NONE);

    /** @param name null if SQLite makes one up */
    record Output(@Nullable String name, Operand value) {}

    Optional<Operand> column(String name) {
        return columns.stream()
                .filter(column -> SqlNames.same(name, column.name()) && !hasTruthName())
                .map(Output::value)
                .findFirst();
    }

    Operand column(int position) {
        return position >= 0 && position < columns.size()
                ? columns.get(position).value()
                : Operand.unknown();
    }

    /** SQLite also makes up a name for a repeated one. */
    boolean hasUnknownNames() {
        return columns.isEmpty()
                || hasTruthName()
                || columns.stream()
                                .map(Output::name)
                                .filter(Objects::nonNull)
                                .map(SqlNames::lower)
                                .distinct()
                                .count()
                        < columns.size();
    }

    /** SQLite renames such a column, and may thereby hide another. */
    private boolean hasTruthName() {
        return columns.stream().anyMatch(column -> Expressions.isTruth(column.name()));
    }

    Relation map(UnaryOperator<Operand> mapping) {
        return new Relation(
                columns.stream()
                        .map(column -> new Output(column.name(), mapping.apply(column.value())))
                        .toList(),
                facts);
    }

    /** @param names empty to keep the names */
    Relation renamed(List<String> names) {
        return names.isEmpty()
                ? this
                : new Relation(
                        IntStream.range(0, names.size())
                                .mapToObj(i -> new Output(names.get(i), column(i)))
                                .toList(),
                        facts);
    }

    /** Also right for INTERSECT and EXCEPT, where a row of either side affects only the rows that equal it. */
    Relation union(Relation other) {
        return new Relation(
                IntStream.range(0, columns.size())
                        .mapToObj(i -> new Output(columns.get(i).name(), union(other, i)))
                        .toList(),
                facts.or(other.facts));
    }

    private Operand union(Relation other, int position) {
        Operand mine = column(position);
        Operand theirs = other.column(position);
        if (mine instanceof Operand.Stored && theirs instanceof Operand.Constants) {
            return other.union(this, position);
        }
        return mine instanceof Operand.Constants constants
                        && theirs.nullUnless(other.facts) instanceof Operand.Stored stored
                ? new Operand.Either(constants, stored)
                : mine.union(theirs);
    }
}
