package dev.corrosion.schema;

import static dev.corrosion.schema.TableOrigin.nameOf;

import dev.corrosion.protocol.TableDeclaration;
import dev.corrosion.protocol.TableShape;
import dev.corrosion.protocol.TableShape.Column;
import dev.corrosion.sql.SqlNames;
import dev.corrosion.sql.TableColumn;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Compares a declaration of a table with those of the cluster. It does not read the node's database, so its verdict is the same on an
 * empty directory and on a volume. It refuses only what the declaration would begin: what the baseline has already must not keep the
 * next release from starting.
 */
final class TableAdmission {

    private static final String ALLOW = "or allow it with corrosion.schema.allow-destructive=true";

    /** These store all values alike. */
    private static final Set<String> NUMBERS = Set.of("INTEGER", "NUMERIC");

    private final DeclaredSchema.Table declared;
    private final TableDeclaration own;
    private final TableShape shape;
    private final List<TableDeclaration> all;
    private final Admission.Members members;

    /** The earlier releases of this application, oldest first. */
    private final List<TableDeclaration> releases;

    /** The release that this one follows; null if the application brings the table for the first time. */
    private final @Nullable TableDeclaration baseline;

    /**
     * @param all the cluster's declarations of the table, oldest first. Their applications need not run, since their rows are there
     * @param previous ids of the declarations that this node had in its last run, perhaps under another application's name
     */
    TableAdmission(
            DeclaredSchema.Table declared,
            TableDeclaration own,
            List<TableDeclaration> all,
            List<Long> previous,
            Admission.Members members) {
        this.declared = declared;
        this.own = own;
        this.shape = own.shape();
        this.all = all;
        this.members = members;
        this.releases = all.stream()
                .filter(one -> isOfThisApplication(one) || previous.contains(one.id()))
                .toList();
        // A declaration has the time at which it was first made, so after a rollback the newest is not the one in use.
        this.baseline = last(releases, one -> runs(one) || previous.contains(one.id()))
                .or(() -> last(releases, one -> members.stopped().contains(one.id())))
                .or(() -> last(releases, one -> true))
                .orElse(null);
    }

    private static Optional<TableDeclaration> last(List<TableDeclaration> all, Predicate<TableDeclaration> test) {
        return all.stream().filter(test).reduce((earlier, later) -> later);
    }

    private boolean isOfThisApplication(TableDeclaration one) {
        return one.application().equals(own.application());
    }

    private boolean runs(TableDeclaration one) {
        return members.running().containsKey(one.id());
    }

    Optional<TableDeclaration> baseline() {
        return Optional.ofNullable(baseline);
    }

    /** Returns whether the cluster has admitted this declaration before. */
    private boolean isKnown() {
        return all.stream()
                .anyMatch(one -> isOfThisApplication(one) && one.shape().equals(shape));
    }

    /** Returns why the declaration is refused, with the remedies; nothing if it is admitted. */
    List<String> objections(boolean allowDestructive) {
        if (isKnown()) {
            return List.of();
        }
        Optional<String> ofTable = TableSharing.objection(own, all, members).or(this::otherKey);
        if (ofTable.isPresent()) {
            return List.of(ofTable.get());
        }
        List<String> objections = new ArrayList<>();
        for (Column column : shape.columns()) {
            if (column.key() == 0) {
                otherSpelling(column)
                        .or(() -> varyingDefault(column))
                        .or(() -> allowDestructive ? Optional.empty() : otherValues(column))
                        .or(() -> newRequirement(column))
                        .ifPresent(objections::add);
            }
        }
        if (baseline != null && objections.isEmpty()) {
            TableChange change = new TableChange(baseline.shape(), shape);
            for (Column column : change.removed()) {
                Optional<String> rename = allowDestructive ? Optional.empty() : possibleRename(column, change.added());
                rename.or(() -> neededByMember(column))
                        .or(() -> allowDestructive ? Optional.empty() : nowGenerated(column))
                        .ifPresent(objections::add);
            }
        }
        if (baseline == null && !own.application().isEmpty()) {
            missingRequirement().ifPresent(objections::add);
        }
        return objections;
    }

    private Optional<String> otherKey() {
        if (baseline == null) {
            return all.stream().anyMatch(one -> one.shape().name().equals(shape.name()))
                    ? Optional.empty()
                    : all.stream().findFirst().map(this::otherSpelling);
        }
        TableShape before = baseline.shape();
        if (before.hasRowsOf(shape)) {
            return Optional.empty();
        }
        return Optional.of(
                before.name().equals(shape.name())
                        ? "the table " + shape.name() + " cannot be changed: its primary key is declared as ("
                                + shape.describeKey() + ") but is (" + before.describeKey()
                                + ") in the cluster. The key is what tells rows apart on all nodes, so it never changes:"
                                + " declare a new table and copy the rows"
                        : otherSpelling(baseline));
    }

    private String otherSpelling(TableDeclaration other) {
        String spelling = other.shape().name();
        return "the table " + shape.name() + " is called " + spelling
                + " in the cluster; nodes tell tables apart by their exact names, so write " + spelling;
    }

    private Optional<String> otherSpelling(Column column) {
        return having(column, all).findAny().isPresent()
                ? Optional.empty()
                : withTheseRows(all)
                        .flatMap(one -> one.shape().columns().stream())
                        .map(Column::name)
                        .filter(spelling -> SqlNames.same(spelling, column.name()))
                        .findFirst()
                        .map(spelling -> describe(column) + " is called " + spelling
                                + " in the cluster; nodes tell columns apart by their exact names, so write "
                                + spelling);
    }

    private Stream<TableDeclaration> withTheseRows(List<TableDeclaration> declarations) {
        return declarations.stream().filter(one -> one.shape().hasRowsOf(shape));
    }

    private Stream<TableDeclaration> having(Column column, List<TableDeclaration> declarations) {
        return withTheseRows(declarations)
                .filter(one -> one.shape().column(column.name()).isPresent());
    }

    private static Column in(TableDeclaration declaration, Column column) {
        return declaration.shape().column(column.name()).orElseThrow();
    }

    private Optional<Column> before(Column column) {
        return baseline().flatMap(one -> one.shape().column(column.name()));
    }

    private boolean mayBeUnwritten(Column column) {
        return withTheseRows(all).count() > having(column, all).count();
    }

    private Optional<String> varyingDefault(Column column) {
        return baseline != null
                        && new TableChange(baseline.shape(), shape)
                                .beginsVaryingDefault(column, declared, mayBeUnwritten(column))
                ? Optional.of(
                        "the table " + shape.name() + " cannot be changed: rows that are there take the DEFAULT of "
                                + describe(column) + ", which must be the same on every node; give a constant")
                : Optional.empty();
    }

    /** The values of a removed column are kept, so it is compared with the last release that had it. */
    private Optional<String> otherValues(Column column) {
        Optional<Column> before = before(column);
        boolean newType =
                before.filter(old -> old.affinity().equals(column.affinity())).isEmpty();
        boolean newDefault =
                before.filter(old -> TableChange.sameDefault(old, column)).isEmpty();
        Stream<TableDeclaration> compared = Stream.concat(
                Stream.concat(
                        baseline().filter(one -> before.isPresent()).stream(), beforeRequirement(column).stream()),
                members.inUse(having(column, all).toList())
                        .filter(one -> before.isEmpty() || runs(one) || !releases.contains(one)));
        return compared.flatMap(other -> {
                    Column old = in(other, column);
                    boolean isRelease = releases.contains(other);
                    boolean converts =
                            newType && (isRelease || !NUMBERS.containsAll(List.of(old.affinity(), column.affinity())));
                    return TableChange.otherType(old, column)
                            .filter(change -> converts)
                            .map(change -> otherValues(column, change, other, "converts stored values"))
                            .or(() -> TableChange.otherDefault(old, column)
                                    .filter(change -> newDefault && (isRelease || mayBeUnwritten(column)))
                                    .map(change -> otherValues(
                                            column, change, other, "changes the rows in which it was never written")))
                            .stream();
                })
                .findFirst();
    }

    /** A release that required the column may never have become ready, because of the very rows that show the earlier default. */
    private Optional<TableDeclaration> beforeRequirement(Column column) {
        return last(having(column, releases).toList(), one -> !requires(one, column))
                .filter(one -> !in(one, column).defaultValue().isEmpty()
                        && mayBeUnwritten(column)
                        && before(column).filter(TableChange::isRequired).isPresent());
    }

    private String otherValues(Column column, String change, TableDeclaration other, String effect) {
        return describe(column) + " is declared with " + change + ", which " + nameOf(other)
                + " has declared in this cluster. That " + effect
                + " on the nodes of this release. Declare the column as it was, or add a column with another name, "
                + ALLOW;
    }

    private Optional<String> nowGenerated(Column removed) {
        return declared.column(removed.name())
                .map(generated ->
                        describe(removed) + " is declared with a generated value, which takes the place of its"
                                + " stored values. Give the generated column another name, " + ALLOW);
    }

    private Stream<TableDeclaration> running() {
        return withTheseRows(all).filter(this::runs);
    }

    private static boolean requires(TableDeclaration declaration, Column column) {
        return declaration
                .shape()
                .column(column.name())
                .filter(TableChange::isRequired)
                .isPresent();
    }

    private Optional<String> newRequirement(Column column) {
        if (declared.column(column.name()).filter(TableColumn::isRequired).isEmpty()
                || Stream.concat(baseline().stream(), running()).anyMatch(one -> requires(one, column))) {
            return Optional.empty();
        }
        return running()
                .filter(other -> other.shape().column(column.name()).isEmpty())
                .findFirst()
                .map(other -> nameOf(own) + " declares " + describe(column) + " as NOT NULL without a default, but "
                        + whereRuns(other) + " and declares the table without that column. The rows that it inserts"
                        + " would be missing from the queries of this node. Give the column a default, or declare it"
                        + " without NOT NULL until every running release sets it");
    }

    private Optional<String> neededByMember(Column removed) {
        return running()
                .filter(other -> requires(other, removed))
                .findFirst()
                .map(other -> nameOf(own) + " no longer declares " + describe(removed) + ", but " + whereRuns(other)
                        + " and requires it. The rows that this node inserts would be missing from its queries. Drop NOT"
                        + " NULL first, and remove the column in a later release");
    }

    /** An application that brings the table for the first time. */
    private Optional<String> missingRequirement() {
        return running()
                .flatMap(other -> new TableChange(other.shape(), shape)
                        .removed().stream()
                                .filter(TableChange::isRequired)
                                .map(column -> nameOf(own) + " does not declare " + describe(column) + ", but "
                                        + whereRuns(other) + " and requires it. The rows that this node inserts would"
                                        + " be missing from its queries. Declare the column too. To only read the"
                                        + " table, do not declare it"))
                .findFirst();
    }

    private Optional<String> possibleRename(Column removed, List<Column> added) {
        return added.stream()
                .filter(column -> TableChange.isOfOneType(removed, column)
                        || declared.names().isRenamed(declared.names().local(column.name())))
                .filter(column -> !members.emptyTables().contains(shape.name()))
                .findFirst()
                .map(column -> declared.names().local(column.name()))
                .map(column -> nameOf(own) + " removes " + describe(removed) + ", and adds the column " + column
                        + ", in which the existing rows would have no value. If this is a rename, write"
                        + " '-- @corrosion renamed-from " + removed.name() + "' after the column " + column
                        + ". Otherwise add the one column and remove the other in two releases. If the cluster has"
                        + " missed the first of them, as after a restore, start that release once, " + ALLOW);
    }

    private String describe(Column column) {
        return "the column " + declared.names().local(column.name()) + " of the table " + shape.name();
    }

    private String whereRuns(TableDeclaration other) {
        return nameOf(other) + " runs at " + members.running().get(other.id());
    }
}
