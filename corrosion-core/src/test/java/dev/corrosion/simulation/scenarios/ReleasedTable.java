package dev.corrosion.simulation.scenarios;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * The table of a {@link ReleaseChain}, as one release declares it.
 *
 * @param columns the columns outside the key
 */
record ReleasedTable(String name, Column key, List<Column> columns, boolean shared) {

    static final String NAME = "owners";

    /** The value that a CHECK refuses. No type converts it. */
    static final String UNWANTED = "'none'";

    static final String VARYING = "(random())";

    /** How SQLite converts the values of a column, with two types that do so and two constant defaults. */
    enum Affinity {
        TEXT("TEXT", "VARCHAR(40)", "'00'", "'01'"),
        INTEGER("INTEGER", "BIGINT", "0", "1"),
        REAL("REAL", "DOUBLE", "0.5", "1.0"),
        BLOB("BLOB", "LONGBLOB", "'00'", "1");

        private final String type;
        private final String synonym;
        final String firstDefault;
        final String secondDefault;

        Affinity(String type, String synonym, String firstDefault, String secondDefault) {
            this.type = type;
            this.synonym = synonym;
            this.firstDefault = firstDefault;
            this.secondDefault = secondDefault;
        }
    }

    /**
     * @param id the first name, which tells what cells the authors of a release mean
     * @param renamedFrom the name in its comment, or empty
     * @param defaultValue a literal as {@code quote()} returns it, {@code NULL} for none, or {@link #VARYING}
     * @param checked whether it refuses {@link #UNWANTED}
     * @param generated whether it shows the length of the key
     */
    record Column(
            String id,
            String name,
            String renamedFrom,
            Affinity affinity,
            boolean synonym,
            String defaultValue,
            boolean notNull,
            boolean checked,
            boolean generated) {

        static Column of(String name, Affinity affinity) {
            return new Column(name, name, "", affinity, false, "NULL", false, false, false);
        }

        Column named(String name, String renamedFrom) {
            return new Column(id, name, renamedFrom, affinity, synonym, defaultValue, notNull, checked, generated);
        }

        Column typed(Affinity affinity, boolean synonym) {
            return new Column(id, name, renamedFrom, affinity, synonym, defaultValue, notNull, checked, generated);
        }

        Column withDefault(String defaultValue) {
            return new Column(id, name, renamedFrom, affinity, synonym, defaultValue, notNull, checked, generated);
        }

        Column constrained(boolean notNull, boolean checked) {
            return new Column(id, name, renamedFrom, affinity, synonym, defaultValue, notNull, checked, generated);
        }

        Column asGenerated(boolean generated) {
            return new Column(id, name, "", affinity, synonym, "NULL", false, false, generated);
        }

        /** Returns what a row shows in which the column was never written. */
        String unwritten() {
            return defaultValue.equals(VARYING) ? "NULL" : defaultValue;
        }

        boolean isRequired() {
            return notNull && unwritten().equals("NULL");
        }

        /** Returns whether its name and comment lead to the cells that it means. */
        boolean isLinked() {
            return id.equals(renamedFrom.isEmpty() ? name : renamedFrom);
        }

        boolean accepts(String value) {
            return !(notNull && value.equals("NULL")) && !(checked && value.equals(UNWANTED));
        }

        private String sql(Column key) {
            return name + " " + (synonym ? affinity.synonym : affinity.type)
                    + (notNull ? " NOT NULL" : "")
                    + (defaultValue.equals("NULL") ? "" : " DEFAULT " + defaultValue)
                    + (checked ? " CHECK (" + name + " <> " + UNWANTED + ")" : "")
                    + (generated ? " AS (length(" + key.name + "))" : "")
                    + (renamedFrom.isEmpty() ? "," : ", -- @corrosion renamed-from " + renamedFrom);
        }
    }

    /** Returns the columns that have cells. */
    List<Column> stored() {
        return columns.stream().filter(column -> !column.generated).toList();
    }

    Optional<Column> stored(String id) {
        return stored().stream().filter(column -> column.id.equals(id)).findFirst();
    }

    /** Returns the IDs of the columns that this table requires and the other one lacks. */
    Stream<String> requiresBeyond(ReleasedTable other) {
        return stored().stream()
                .filter(column -> column.isRequired() && other.stored(column.id).isEmpty())
                .map(Column::id);
    }

    ReleasedTable plus(Column column) {
        return withColumns(Stream.concat(columns.stream(), Stream.of(column)).toList());
    }

    ReleasedTable minus(Column column) {
        return withColumns(columns.stream().filter(one -> !one.equals(column)).toList());
    }

    ReleasedTable changing(Column column, UnaryOperator<Column> change) {
        UnaryOperator<Column> ofOne = one -> one.equals(column) ? change.apply(one) : one;
        return new ReleasedTable(
                name, ofOne.apply(key), columns.stream().map(ofOne).toList(), shared);
    }

    ReleasedTable withColumns(List<Column> columns) {
        return new ReleasedTable(name, key, columns, shared);
    }

    String sql() {
        List<String> lines = new ArrayList<>();
        if (shared) {
            lines.add("-- @corrosion shared");
        }
        Stream.concat(Stream.of(key), columns.stream()).forEach(column -> lines.add(column.sql(key)));
        return "CREATE TABLE " + name + " (\n  " + String.join("\n  ", lines) + "\n  PRIMARY KEY (" + key.name + "));";
    }
}
