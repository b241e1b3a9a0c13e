package dev.corrosion.schema;

import dev.corrosion.protocol.TableShape;
import dev.corrosion.protocol.TableShape.Column;
import dev.corrosion.sql.SqlNames;
import dev.corrosion.sql.TableColumn;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/** What becomes of the columns and values of a table when one declaration follows another. */
record TableChange(TableShape before, TableShape after) {

    List<Column> added() {
        return only(after, before);
    }

    List<Column> removed() {
        return only(before, after);
    }

    private static List<Column> only(TableShape shape, TableShape other) {
        return shape.columns().stream()
                .filter(column -> other.column(column.name()).isEmpty())
                .toList();
    }

    /** @param declared has the later shape */
    Stream<String> describe(DeclaredSchema.Table declared) {
        Function<Column, String> name =
                column -> "the column " + declared.names().local(column.name()) + " of the table " + after.name();
        Stream<String> changed = after.columns().stream()
                .flatMap(now -> before.column(now.name()).filter(old -> !old.equals(now)).stream()
                        .map(old ->
                                "change " + name.apply(now) + " from " + definition(old) + " to " + definition(now)));
        return Stream.of(
                        added().stream().map(now -> "add " + name.apply(now) + " as " + definition(now)),
                        changed,
                        removed().stream().map(old -> "remove " + name.apply(old)))
                .flatMap(lines -> lines);
    }

    private static String definition(Column column) {
        return type(column)
                + (column.key() == 0 ? "" : " (part " + column.key() + " of the primary key)")
                + (column.constraints().isEmpty() ? "" : " " + column.constraints())
                + (column.defaultValue().isEmpty() ? "" : " DEFAULT " + column.defaultValue())
                + (column.collation().isEmpty() ? "" : " COLLATE " + column.collation());
    }

    /** Returns whether both have the same key, and the later one has all columns of the earlier. */
    boolean onlyAdds() {
        return before.describeKey().equals(after.describeKey()) && removed().isEmpty();
    }

    /**
     * Returns whether the columns that stay show the values that they did. Other constraints change none.
     *
     * @param declared has the later shape
     */
    boolean keepsValues(DeclaredSchema.Table declared) {
        return removed().stream().allMatch(old -> declared.column(old.name()).isEmpty())
                && after.columns().stream().allMatch(now -> before.column(now.name())
                        .flatMap(old -> otherType(old, now).or(() -> otherDefault(old, now)))
                        .isEmpty());
    }

    /**
     * Describes a change that cannot be made in the rows that a node has, but that a node on an empty directory takes. A node with a volume
     * then merges its rows into a new table, as that one does.
     *
     * @param present the columns that have the earlier shape, under their declared names
     */
    Optional<String> reasonToReplace(DeclaredSchema.Table declared, TableColumns present) {
        boolean otherSpelling = added().stream()
                .anyMatch(now -> removed().stream().anyMatch(old -> SqlNames.same(old.name(), now.name())));
        if (otherSpelling || !before.hasRowsOf(after)) {
            return Optional.empty();
        }
        Stream<String> keys = after.key().stream()
                .filter(now -> !before.column(now.name()).orElseThrow().type().equals(now.type()))
                .map(now -> "the column " + declared.names().local(now.name()) + " is declared with type " + type(now));
        Stream<String> generated = removed().stream()
                .flatMap(old -> declared.column(old.name()).stream())
                .map(now -> "the column " + now.name() + " is declared with a generated value");
        Stream<String> varying = declared.columns().columns().stream()
                .filter(now -> now.key() == 0 && now.hasVaryingDefault())
                .filter(now -> present.find(now.name())
                        .filter(old -> TableRebuild.sameDefault(now, old))
                        .isEmpty())
                .map(now -> "the column " + now.name() + " has a default that is not constant");
        return Stream.of(keys, generated, varying).flatMap(reasons -> reasons).findFirst();
    }

    /**
     * Returns whether a default that is not constant would replace what rows show. A shape leaves such a default out, and a row without a
     * value shows NULL under it, unless the column refuses NULL.
     *
     * @param mayBeUnwritten whether there may be rows without a value
     */
    boolean beginsVaryingDefault(Column now, DeclaredSchema.Table declared, boolean mayBeUnwritten) {
        return now.key() == 0
                && now.defaultValue().isEmpty()
                && declared.column(now.name()).filter(TableColumn::hasDefault).isPresent()
                && before.column(now.name())
                        .filter(old ->
                                sameDefault(old, now) && !(mayBeUnwritten && isRequired(now) && !isRequired(old)))
                        .isEmpty();
    }

    /** Describes the change if it converts stored values. */
    static Optional<String> otherType(Column old, Column now) {
        return old.affinity().equals(now.affinity())
                ? Optional.empty()
                : Optional.of("the type " + type(now) + " instead of " + type(old));
    }

    /** Describes the change if it replaces the value of rows in which the column was never written. A required column has no such rows. */
    static Optional<String> otherDefault(Column old, Column now) {
        return now.key() > 0 || isRequired(old) || isRequired(now) || sameDefault(old, now)
                ? Optional.empty()
                : Optional.of("the default " + defaultOf(now) + " instead of " + defaultOf(old));
    }

    static boolean sameDefault(Column one, Column other) {
        return defaultOf(one).equals(defaultOf(other));
    }

    /** A NOT NULL column whose default is not constant counts too: for a row without its value, each node would invent another. */
    static boolean isRequired(Column column) {
        return column.constraints().startsWith("NOT NULL") && defaultOf(column).equals("NULL");
    }

    /** Returns whether one column may be the other under a new name. Times, booleans and decimals have one affinity. */
    static boolean isOfOneType(Column one, Column other) {
        return one.affinity().equals(other.affinity())
                && (!one.affinity().equals("NUMERIC") || typeName(one).equals(typeName(other)));
    }

    private static String typeName(Column column) {
        return column.type().replaceFirst("\\W.*", "");
    }

    private static String type(Column column) {
        return column.type().isEmpty() ? "(none)" : column.type();
    }

    private static String defaultOf(Column column) {
        return column.defaultValue().isEmpty() || column.defaultValue().equalsIgnoreCase("NULL")
                ? "NULL"
                : column.defaultValue();
    }
}
