package dev.corrosion.simulation.scenarios;

import dev.corrosion.simulation.scenarios.ReleasedTable.Affinity;
import dev.corrosion.simulation.scenarios.ReleasedTable.Column;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Random;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Draws the releases of an application, and tells which of them are clearly harmless or clearly harmful. */
final class ReleaseChain {

    /** What a release changes. The number is its share of the draws. */
    enum Kind {
        ADD(3),
        ADD_REQUIRED(1),
        ADD_VARYING_DEFAULT(1),
        ADD_GENERATED(1),
        REMOVE(4),
        ADD_AGAIN(4),
        ADD_AGAIN_CHANGED(4),
        REMOVE_AND_ADD(1),
        RENAME(4),
        RENAME_AGAIN(4),
        RENAME_BACK(2),
        RENAME_WITHOUT_COMMENT(1),
        WRONG_COMMENT(3),
        TAKE_EARLIER_NAME(3),
        TYPE(2),
        SYNONYM(1),
        DEFAULT(3),
        VARYING_DEFAULT(1),
        TIGHTEN(4),
        RELAX(2),
        KEY(1),
        SPELLING(1),
        TO_GENERATED(1),
        FROM_GENERATED(3),
        TWO_CHANGES(3),
        /** To any earlier release, so also forward after a rollback. */
        RETURN(8),
        /** The other application declares the table, which it has only kept until now. */
        SHARE(0);

        private final int share;

        Kind(int share) {
            this.share = share;
        }
    }

    /** @param isReturn whether the cluster has had this declaration of the application before */
    record Draft(Kind kind, ReleasedTable table, boolean allowDestructive, boolean isReturn) {

        @Override
        public String toString() {
            return kind + (allowDestructive ? " with allow-destructive" : "") + "\n" + table.sql();
        }
    }

    /** What follows from the rules alone. If it is open, only the values tell whether a verdict was right. */
    enum Demand {
        REFUSAL,
        NO_REFUSAL,
        OPEN
    }

    private static final List<Kind> KINDS = Stream.of(Kind.values())
            .flatMap(kind -> Stream.generate(() -> kind).limit(kind.share))
            .toList();

    private final Random random;

    /** The releases that were not refused, oldest first. */
    private final List<ReleasedTable> history = new ArrayList<>();

    private int names;

    ReleaseChain(Random random) {
        this.random = random;
        List<Column> columns = new ArrayList<>(List.of(
                Column.of("telephone", Affinity.TEXT),
                Column.of("newsletter", Affinity.INTEGER).withDefault("0"),
                Column.of("city", Affinity.TEXT).constrained(true, false)));
        if (random.nextInt(4) == 0) {
            columns.add(Column.of("token", Affinity.INTEGER).withDefault(ReleasedTable.VARYING));
        }
        history.add(
                new ReleasedTable(ReleasedTable.NAME, Column.of("id", Affinity.TEXT), columns, random.nextBoolean()));
    }

    ReleasedTable first() {
        return history.get(0);
    }

    /** Records a release that was not refused. */
    void add(ReleasedTable table) {
        history.add(table);
    }

    /** Draws a release that its authors have derived from this one. */
    Draft next(ReleasedTable from, ReleasedTable running) {
        while (true) {
            Kind kind = pick(KINDS);
            Optional<ReleasedTable> table = change(kind, from)
                    .filter(ReleaseChain::isWellFormed)
                    // Without its comment, a column that the running release lacks is simply a new one.
                    .filter(one -> one.stored().stream()
                            .allMatch(column -> column.isLinked()
                                    || running.stored(column.id()).isPresent()));
            if (table.isPresent() && !table.get().equals(from)) {
                boolean converts = kind == Kind.TYPE || kind == Kind.DEFAULT || kind == Kind.ADD_AGAIN_CHANGED;
                // With the permission, a column that lacks its comment is a new one, which ExpectedCells does not
                // follow.
                boolean allows = random.nextInt(converts ? 3 : 10) == 0
                        && table.get().stored().stream().allMatch(Column::isLinked);
                return new Draft(kind, table.get(), allows, history.contains(table.get()));
            }
        }
    }

    /** Draws the declaration of another application, which has copied the table of a release. */
    Draft copy(ReleasedTable from) {
        List<Column> columns = new ArrayList<>(from.columns());
        if (columns.size() > 1 && random.nextInt(3) == 0) {
            columns.remove(random.nextInt(columns.size()));
        }
        ReleasedTable table = new ReleasedTable(from.name(), from.key(), columns, random.nextInt(3) > 0);
        return new Draft(
                Kind.SHARE, random.nextInt(4) == 0 ? change(Kind.TYPE, table).orElse(table) : table, false, false);
    }

    private static boolean isWellFormed(ReleasedTable table) {
        return !table.stored().isEmpty() && isUnique(table, Column::name) && isUnique(table, Column::id);
    }

    private static boolean isUnique(ReleasedTable table, Function<Column, String> part) {
        return table.columns().stream().map(part).distinct().count()
                == table.columns().size();
    }

    private Optional<ReleasedTable> change(Kind kind, ReleasedTable table) {
        List<Column> stored = table.stored();
        List<Column> named =
                Stream.concat(Stream.of(table.key()), stored.stream()).toList();
        List<Column> renamed = where(named, column -> !column.renamedFrom().isEmpty());
        List<Column> removed = where(earlier().toList(), old -> table.columns().stream()
                .noneMatch(one -> one.id().equals(old.id())));
        return switch (kind) {
            case ADD -> Optional.of(table.plus(optional(newName())));
            case ADD_REQUIRED ->
                Optional.of(table.plus(Column.of(newName(), affinity()).constrained(true, false)));
            case ADD_VARYING_DEFAULT ->
                Optional.of(table.plus(Column.of(newName(), Affinity.INTEGER).withDefault(ReleasedTable.VARYING)));
            case ADD_GENERATED ->
                Optional.of(table.plus(Column.of(newName(), Affinity.INTEGER).asGenerated(true)));
            case REMOVE -> any(table.columns()).map(table::minus);
            case ADD_AGAIN -> any(removed).map(table::plus);
            case ADD_AGAIN_CHANGED ->
                any(removed).map(old -> table.plus(random.nextBoolean() ? otherType(old) : otherDefault(old)));
            case REMOVE_AND_ADD -> any(stored).map(old -> table.minus(old).plus(optional(newName())));
            case RENAME -> changeAny(table, named, column -> column.named(newName(), column.id()));
            case RENAME_AGAIN -> changeAny(table, renamed, column -> column.named(newName(), column.id()));
            case RENAME_BACK -> changeAny(table, renamed, column -> column.named(column.id(), ""));
            case RENAME_WITHOUT_COMMENT -> changeAny(table, named, column -> column.named(newName(), ""));
            case WRONG_COMMENT ->
                changeAny(
                        table,
                        renamed,
                        column -> random.nextBoolean()
                                ? column.named(column.name(), "")
                                : column.named(newName(), column.name()));
            case TAKE_EARLIER_NAME ->
                any(earlier().filter(old -> !old.renamedFrom().isEmpty()).toList())
                        .flatMap(old -> takeName(table, old));
            case TYPE -> changeAny(table, stored, this::otherType);
            case SYNONYM -> changeAny(table, named, column -> column.typed(column.affinity(), !column.synonym()));
            case DEFAULT -> changeAny(table, stored, this::otherDefault);
            case VARYING_DEFAULT ->
                changeAny(
                        table,
                        where(stored, column -> !column.checked()),
                        column -> column.withDefault(ReleasedTable.VARYING));
            case TIGHTEN -> changeAny(table, stored, this::tighten);
            case RELAX -> changeAny(table, stored, column -> column.constrained(false, false));
            case KEY -> changeAny(table, List.of(table.key()), this::otherType);
            case SPELLING ->
                respell(table, where(named, column -> column.renamedFrom().isEmpty()));
            case TO_GENERATED ->
                changeAny(
                        table,
                        where(stored, column -> column.renamedFrom().isEmpty()),
                        column -> column.asGenerated(true));
            case FROM_GENERATED ->
                changeAny(table, where(table.columns(), Column::generated), column -> column.asGenerated(false));
            case TWO_CHANGES ->
                change(plainKind(), table).filter(ReleaseChain::isWellFormed).flatMap(one -> change(plainKind(), one));
            case RETURN -> any(history);
            case SHARE -> Optional.empty();
        };
    }

    /** A rename without its comment is not among them: with another type, nothing could tell it from a new column. */
    private Kind plainKind() {
        return pick(List.of(
                Kind.ADD, Kind.REMOVE, Kind.ADD_AGAIN, Kind.RENAME, Kind.TYPE, Kind.DEFAULT, Kind.TIGHTEN, Kind.RELAX));
    }

    private Stream<Column> earlier() {
        return history.stream().flatMap(table -> table.columns().stream());
    }

    /** Adds a column with the first name of a renamed one, or with a later name that it has given up. */
    private Optional<ReleasedTable> takeName(ReleasedTable table, Column old) {
        if (random.nextBoolean()) {
            return Optional.of(table.plus(optional(old.name())))
                    .filter(one -> earlier().noneMatch(column -> column.id().equals(old.name())));
        }
        return table.stored(old.id())
                .map(present -> table.plus(Column.of(newName(), old.affinity()).named(old.id(), "")));
    }

    private Optional<ReleasedTable> respell(ReleasedTable table, List<Column> columns) {
        return random.nextInt(3) == 0
                ? Optional.of(new ReleasedTable("Owners", table.key(), table.columns(), table.shared()))
                : changeAny(table, columns, column -> column.named(column.name().toUpperCase(Locale.ROOT), ""));
    }

    private Column optional(String name) {
        Column column = Column.of(name, affinity());
        return random.nextBoolean()
                ? column
                : column.withDefault(column.affinity().firstDefault).constrained(random.nextBoolean(), false);
    }

    private Column otherType(Column column) {
        Affinity other = pick(where(List.of(Affinity.values()), one -> one != column.affinity()));
        return column.typed(other, false);
    }

    private Column otherDefault(Column column) {
        List<String> all = List.of("NULL", column.affinity().firstDefault, column.affinity().secondDefault);
        return column.generated()
                ? column
                : column.withDefault(pick(where(all, one -> !one.equals(column.defaultValue()))));
    }

    private Column tighten(Column column) {
        return switch (random.nextInt(3)) {
            case 0 -> column.constrained(column.notNull(), true);
            case 1 -> column.constrained(true, column.checked());
            default -> column.constrained(true, column.checked()).withDefault("NULL");
        };
    }

    /**
     * Returns what a release of the application demands.
     *
     * @param running the release that it replaces
     * @param sharing the declaration of the other application, if it has one
     */
    Demand demand(Draft draft, ReleasedTable running, Optional<ReleasedTable> sharing) {
        ReleasedTable table = draft.table();
        if (draft.isReturn()) {
            return Demand.NO_REFUSAL;
        } else if (history.stream().anyMatch(old -> !old.equals(running) && resemble(old, table))) {
            return isMisnamed(table) ? Demand.REFUSAL : Demand.OPEN;
        }
        List<Column> added =
                where(table.stored(), one -> running.stored(one.id()).isEmpty());
        List<Column> removed =
                where(running.stored(), one -> table.stored(one.id()).isEmpty());
        boolean destroys = table.columns().stream().anyMatch(one -> running.stored(one.id())
                .filter(old -> destroys(old, one))
                .isPresent());
        if (isMisnamed(table)
                || (destroys && !draft.allowDestructive())
                || added.stream().anyMatch(Column::isRequired)
                || removed.stream().anyMatch(Column::isRequired)
                || added.stream()
                        .filter(one -> earlier().noneMatch(old -> old.id().equals(one.id())))
                        .anyMatch(one -> isVarying(one)
                                || (!draft.allowDestructive()
                                        && removed.stream().anyMatch(old -> old.affinity() == one.affinity())))) {
            return Demand.REFUSAL;
        }
        // Releases that a rollout has left behind, and the other application, may object too.
        List<ReleasedTable> others =
                Stream.concat(history.stream(), sharing.stream()).toList();
        boolean differs = table.columns().stream()
                .filter(one -> !running.columns().contains(one))
                .anyMatch(one -> isVarying(one)
                        || others.stream()
                                .filter(other -> !draft.allowDestructive() || sharing.isPresent())
                                .flatMap(other -> other.stored(one.id()).stream())
                                .anyMatch(old -> !hasSameValues(old, one)));
        boolean lacks = sharing.stream()
                .flatMap(other -> Stream.concat(table.requiresBeyond(other), other.requiresBeyond(table)))
                .findAny()
                .isPresent();
        boolean replaces =
                added.stream().anyMatch(one -> removed.stream().anyMatch(old -> old.affinity() == one.affinity()));
        return differs || lacks || replaces ? Demand.OPEN : Demand.NO_REFUSAL;
    }

    /** Returns what the first declaration of the other application demands. */
    Demand demandOfCopy(ReleasedTable copy, ReleasedTable running) {
        boolean converts = copy.stored().stream()
                .anyMatch(one -> running.stored(one.id()).orElseThrow().affinity() != one.affinity());
        if (converts || running.requiresBeyond(copy).findAny().isPresent() || !(copy.shared() || running.shared())) {
            return Demand.REFUSAL;
        }
        return copy.columns().equals(running.columns())
                        && copy.stored().stream().noneMatch(ReleaseChain::isVarying)
                ? Demand.NO_REFUSAL
                : Demand.OPEN;
    }

    private boolean isMisnamed(ReleasedTable table) {
        Column key = table.key();
        return !table.name().equals(ReleasedTable.NAME)
                || !key.isLinked()
                || key.affinity() != first().key().affinity()
                || !table.stored().stream().allMatch(Column::isLinked);
    }

    /** Returns whether a cluster may take one declaration for the other, which differs in its names or checks at most. */
    private static boolean resemble(ReleasedTable one, ReleasedTable other) {
        Function<ReleasedTable, Object> cells = table -> table.stored().stream()
                .map(column -> List.of(column.id(), column.affinity(), column.unwritten(), column.notNull()))
                .collect(Collectors.toSet());
        return cells.apply(one).equals(cells.apply(other));
    }

    private static boolean destroys(Column old, Column now) {
        return now.generated()
                || old.affinity() != now.affinity()
                || !(hasSameValues(old, now) || old.isRequired() || now.isRequired());
    }

    private static boolean hasSameValues(Column old, Column now) {
        return !now.generated()
                && old.affinity() == now.affinity()
                && old.unwritten().equals(now.unwritten());
    }

    private static boolean isVarying(Column column) {
        return column.defaultValue().equals(ReleasedTable.VARYING);
    }

    private Optional<ReleasedTable> changeAny(ReleasedTable table, List<Column> columns, UnaryOperator<Column> change) {
        return any(columns).map(column -> table.changing(column, change));
    }

    private String newName() {
        return "c" + ++names;
    }

    private Affinity affinity() {
        return pick(List.of(Affinity.values()));
    }

    private <T> Optional<T> any(List<T> all) {
        return all.isEmpty() ? Optional.empty() : Optional.of(pick(all));
    }

    private <T> T pick(List<T> all) {
        return all.get(random.nextInt(all.size()));
    }

    private static <T> List<T> where(List<T> all, Predicate<T> test) {
        return all.stream().filter(test).toList();
    }
}
