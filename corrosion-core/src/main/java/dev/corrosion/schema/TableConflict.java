package dev.corrosion.schema;

import dev.corrosion.internal.ReservedTables;
import dev.corrosion.internal.Texts;
import dev.corrosion.protocol.TableDeclaration;
import dev.corrosion.protocol.TableShape;
import dev.corrosion.protocol.TableShape.Column;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Compares two declarations of a table name. */
public final class TableConflict {

    static final int MAX_DESCRIBED = 600;

    private TableConflict() {}

    /** Returns whether they differ, and not as two releases of one table do. */
    public static boolean exists(TableDeclaration one, TableDeclaration other) {
        TableShape a = one.shape();
        TableShape b = other.shape();
        if (a.equals(b)) {
            return false;
        }
        if (!a.hasRowsOf(b)) {
            return true;
        }
        if (mayBeAnyRelease(one) || mayBeAnyRelease(other) || ReservedTables.contains(a.name())) {
            return !only(a, b, Column::affinity).isEmpty()
                    && !only(b, a, Column::affinity).isEmpty();
        }
        return !one.application().equals(other.application())
                && !(only(a, b, TableConflict::definition).isEmpty()
                        && only(b, a, TableConflict::definition).isEmpty());
    }

    private static boolean mayBeAnyRelease(TableDeclaration declaration) {
        return declaration.application().isEmpty() || TableOrigin.of(declaration) != TableOrigin.APPLICATION;
    }

    /** Returns whether the first table may refuse a row of the second. */
    static boolean mayRefuse(TableShape a, TableShape b) {
        return !a.hasRowsOf(b)
                || a.columns().stream()
                        .filter(column -> !column.constraints().isEmpty())
                        .anyMatch(column -> b.column(column.name())
                                .map(other -> !column.constraints().equals(other.constraints())
                                        || !column.affinity().equals(other.affinity()))
                                .orElse(column.defaultValue().isEmpty()));
    }

    /** Returns a warning in one line. */
    public static String describe(String first, TableShape a, String second, TableShape b) {
        return Texts.oneLine(
                first + " and " + second + " declare the table " + a.name() + " differently: " + first + " has "
                        + difference(a, b) + ", " + second + " has " + difference(b, a)
                        + ". Table names are cluster-wide, so one can change and delete the rows of the other: rename"
                        + " one table, or declare both alike");
    }

    private static String difference(TableShape shape, TableShape other) {
        if (!shape.name().equals(other.name())) {
            return "the spelling " + shape.name();
        }
        List<String> columns = only(shape, other, TableConflict::definition);
        String text = !shape.hasRowsOf(other)
                ? "the key (" + shape.describeKey() + ")"
                : columns.isEmpty() ? "fewer columns" : "(" + String.join(", ", columns) + ")";
        return Texts.shortened(text, MAX_DESCRIBED);
    }

    /** Returns the columns that the other table does not have in this respect. */
    private static List<String> only(TableShape shape, TableShape other, Function<Column, String> respect) {
        Function<Column, String> text = column -> column.name() + " " + respect.apply(column);
        Set<String> theirs = other.columns().stream().map(text).collect(Collectors.toSet());
        return shape.columns().stream()
                .map(text)
                .filter(column -> !theirs.contains(column))
                .toList();
    }

    private static String definition(Column column) {
        return (column.affinity() + (column.defaultValue().isEmpty() ? "" : " DEFAULT " + column.defaultValue()) + " "
                        + column.constraints())
                .strip();
    }
}
