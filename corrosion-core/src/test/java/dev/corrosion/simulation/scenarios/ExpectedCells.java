package dev.corrosion.simulation.scenarios;

import dev.corrosion.Row;
import dev.corrosion.node.SimulatedNode;
import dev.corrosion.simulation.scenarios.ReleasedTable.Column;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Draws the writes during a {@link ReleaseChain}, and knows from them alone what each release must show. Values are literals as {@code
 * quote()} returns them, so a converted value differs.
 */
final class ExpectedCells {

    private static final int FEWEST_ROWS = 3;

    /** @param written false if the row has only shown a default, which must not change either */
    private record Cell(String value, boolean written) {}

    private final Random random;

    /** The cells of each key, by the IDs of their columns. */
    private final Map<String, Map<String, Cell>> rows = new TreeMap<>();

    /** Columns whose values a release with allow-destructive may have converted. */
    private final Set<String> converted = new TreeSet<>();

    /** Columns whose rows without a value may show another default. */
    private final Set<String> withOtherDefault = new TreeSet<>();

    /** Required columns that a release lacks which had to be admitted, because the cluster knew it. It must not insert rows. */
    private final Set<String> unmet = new TreeSet<>();

    /** Keys of the writes since {@link #settled}. Each is written once, so that no writes conflict. */
    private final Set<String> busy = new TreeSet<>();

    private int values;

    ExpectedCells(Random random) {
        this.random = random;
    }

    /** Excuses what a release with allow-destructive changes, compared with all earlier ones. */
    void allowChanges(ReleasedTable table, List<ReleasedTable> earlier) {
        for (Column now : table.columns()) {
            earlier.stream().flatMap(old -> old.stored(now.id()).stream()).forEach(old -> {
                if (now.generated() || old.affinity() != now.affinity()) {
                    converted.add(now.id());
                } else if (!old.unwritten().equals(now.unwritten())) {
                    withOtherDefault.add(now.id());
                }
            });
        }
    }

    /** Excuses what follows from the rule that a known release is admitted again, whatever runs beside it. */
    void allowReturn(ReleasedTable table, List<ReleasedTable> running, List<ReleasedTable> earlier) {
        running.forEach(other -> Stream.concat(table.requiresBeyond(other), other.requiresBeyond(table))
                .forEach(unmet::add));
        // A NOT NULL column invents a value for each row that has none.
        table.stored().stream()
                .filter(column -> column.notNull() && column.defaultValue().equals(ReleasedTable.VARYING))
                .forEach(column -> withOtherDefault.add(column.id()));
        // A default may change by way of a required column, since all rows then have a value. After a return, some may
        // not.
        earlier.stream()
                .flatMap(old -> old.stored().stream())
                .filter(Column::isRequired)
                .filter(required -> earlier.stream()
                                .flatMap(old -> old.stored(required.id()).stream())
                                .filter(column -> !column.isRequired())
                                .map(Column::unwritten)
                                .distinct()
                                .count()
                        > 1)
                .forEach(required -> withOtherDefault.add(required.id()));
    }

    /** Ends the excuse for required columns that all these releases have. */
    void rolledOut(List<ReleasedTable> running) {
        unmet.retainAll(running.stream()
                .flatMap(one -> running.stream().flatMap(one::requiresBeyond))
                .toList());
    }

    boolean hasConverted() {
        return !converted.isEmpty() || !withOtherDefault.isEmpty();
    }

    /** Tells that all nodes have the writes so far. */
    void settled() {
        busy.clear();
    }

    /**
     * Draws a statement, and records its effect.
     *
     * @param present the releases that run or start. As the manual asks, the values satisfy the constraints of them all
     */
    Optional<String> write(ReleasedTable writer, List<ReleasedTable> present) {
        boolean mayInsert =
                present.stream().flatMap(other -> other.requiresBeyond(writer)).noneMatch(unmet::contains);
        List<String> free =
                rows.keySet().stream().filter(key -> !busy.contains(key)).toList();
        int choice = random.nextInt(10);
        if (free.isEmpty() || (choice < 4 && mayInsert)) {
            return mayInsert
                    ? Optional.of(insert("INSERT", "'00" + ++values + "'", writer, present))
                    : Optional.empty();
        }
        String key = free.get(random.nextInt(free.size()));
        busy.add(key);
        String where = " WHERE " + writer.key().name() + " = " + key;
        if (choice == 4 && mayInsert) {
            return Optional.of(insert("INSERT OR REPLACE", key, writer, present));
        } else if (choice == 5 && rows.size() > FEWEST_ROWS) {
            rows.remove(key);
            return Optional.of("DELETE FROM " + writer.name() + where);
        }
        Column column = writer.stored().get(random.nextInt(writer.stored().size()));
        String value = value(column, present);
        // An update that changes nothing writes nothing.
        if (cells(key).containsKey(column.id()) || !value.equals(column.unwritten())) {
            cells(key).merge(column.id(), new Cell(value, true), (old, now) -> old.value.equals(value) ? old : now);
        }
        return Optional.of("UPDATE " + writer.name() + " SET " + column.name() + " = " + value + where);
    }

    /** As the manual says, a replacement loses the values of the columns that its release lacks. */
    private String insert(String verb, String key, ReleasedTable writer, List<ReleasedTable> present) {
        Map<String, Cell> cells = new TreeMap<>();
        Map<String, String> given = new LinkedHashMap<>(Map.of(writer.key().name(), key));
        for (Column column : writer.stored()) {
            String value = column.defaultValue();
            if (random.nextInt(5) > 0 || value.equals(ReleasedTable.VARYING) || !fits(column, value, present)) {
                value = value(column, present);
                given.put(column.name(), value);
            }
            cells.put(column.id(), new Cell(value, true));
        }
        rows.put(key, cells);
        busy.add(key);
        return verb + " INTO " + writer.name() + " (" + String.join(", ", given.keySet()) + ") VALUES ("
                + String.join(", ", given.values()) + ")";
    }

    /** Most values are such that another affinity would convert them. */
    private String value(Column column, List<ReleasedTable> present) {
        int choice = random.nextInt(24);
        String rare = choice == 0 ? "NULL" : ReleasedTable.UNWANTED;
        if (choice < 2 && fits(column, rare, present)) {
            return rare;
        }
        int number = 100 + ++values;
        List<String> texts = List.of("'0301234" + number + "'", "'" + number + ".50'");
        List<String> all =
                switch (column.affinity()) {
                    case TEXT -> texts;
                    case INTEGER -> List.of(String.valueOf(number), String.valueOf((1L << 53) + 2L * number + 1));
                    case REAL -> List.of(number + ".0", number + ".5");
                    case BLOB -> List.of(texts.get(0), String.valueOf(number), number + ".0");
                };
        return all.get(choice % all.size());
    }

    private static boolean fits(Column column, String value, List<ReleasedTable> present) {
        return present.stream()
                .flatMap(table -> table.stored(column.id()).stream())
                .allMatch(one -> one.accepts(value));
    }

    /** Returns whether rows violate a release; empty if that depends on values which are excused. */
    Optional<Boolean> violate(ReleasedTable table) {
        boolean unsure = false;
        for (Column column : table.stored()) {
            for (Map<String, Cell> cells : rows.values()) {
                Cell cell = cells.get(column.id());
                if (isExcused(column.id(), cells)) {
                    unsure |= column.notNull() || column.checked();
                } else if (!column.accepts(cell != null && cell.written ? cell.value : column.unwritten())) {
                    return Optional.of(true);
                }
            }
        }
        return unsure ? Optional.empty() : Optional.of(false);
    }

    private boolean isExcused(String id, Map<String, Cell> cells) {
        Cell cell = cells.get(id);
        return converted.contains(id) || (withOtherDefault.contains(id) && (cell == null || !cell.written));
    }

    /** Returns how the rows of a node with this release differ from the expected ones. */
    List<String> differences(SimulatedNode node, ReleasedTable table) {
        return differences(node, table.key(), table.columns(), true);
    }

    /** Returns the same for a node that does not declare the table. It has all columns so far, under their first names. */
    List<String> differencesOfKept(SimulatedNode node, List<ReleasedTable> releases) {
        Map<String, Column> columns = new TreeMap<>();
        releases.forEach(table -> table.stored().forEach(one -> columns.put(one.id(), one.named(one.id(), ""))));
        return differences(node, releases.get(0).key(), List.copyOf(columns.values()), false);
    }

    private List<String> differences(SimulatedNode node, Column key, List<Column> columns, boolean declares) {
        Set<String> names = node.query("SELECT name FROM pragma_table_xinfo('" + ReleasedTable.NAME + "')").stream()
                .map(row -> text(row, 0))
                .collect(Collectors.toCollection(TreeSet::new));
        List<String> wanted = Stream.concat(Stream.of(key), columns.stream())
                .map(Column::name)
                .toList();
        if (!names.equals(new TreeSet<>(wanted))) {
            return List.of("has the columns " + names + " instead of " + wanted);
        }
        List<Row> found =
                node.query("SELECT quote(" + String.join("), quote(", wanted) + ") FROM " + ReleasedTable.NAME);
        List<String> keys =
                new ArrayList<>(found.stream().map(row -> text(row, 0)).toList());
        Collections.sort(keys);
        if (!keys.equals(List.copyOf(rows.keySet()))) {
            return List.of("shows the keys " + keys + " instead of " + rows.keySet());
        }
        List<String> differences = new ArrayList<>();
        for (Row row : found) {
            Map<String, Cell> cells = cells(text(row, 0));
            for (int i = 0; i < columns.size(); i++) {
                Column column = columns.get(i);
                String shown = text(row, i + 1);
                if (column.generated() || isExcused(column.id(), cells)) {
                    continue;
                } else if (declares) {
                    cells.putIfAbsent(column.id(), new Cell(column.unwritten(), false));
                }
                Cell cell = cells.get(column.id());
                if (cell != null && !cell.value.equals(shown)) {
                    differences.add("shows " + shown + " instead of " + (cell.written ? "" : "the default ")
                            + cell.value + " in " + column.name() + " of " + text(row, 0));
                }
            }
        }
        return differences;
    }

    private Map<String, Cell> cells(String key) {
        return Objects.requireNonNull(rows.get(key));
    }

    private static String text(Row row, int index) {
        return String.valueOf(row.values().get(index));
    }
}
