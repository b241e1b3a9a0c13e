package dev.corrosion.crdt.replica;

import dev.corrosion.crdt.PackedKey;
import dev.corrosion.internal.Texts;
import dev.corrosion.store.sqlite.PreparedStatements;
import java.sql.SQLException;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;

/**
 * A sample of the rows of a table that an internal table lists, each with the constraint that it violates.
 *
 * @param rows the number of all of them
 */
record RowList(long rows, List<String> reasons, List<String> keys) {

    /** Rows of a table whose reasons are reported. */
    private static final int MAX_SAMPLED = 1000;

    /** Reasons and keys that are reported for a table. */
    private static final int MAX_NAMED = 3;

    /** Length of a reason or key that is reported. */
    private static final int MAX_TEXT = 200;

    /** @param list the internal table, with the columns {@code tbl}, {@code pk} and {@code reason} */
    static RowList read(PreparedStatements statements, String list, String table) throws SQLException {
        String from = " FROM " + list + " WHERE tbl = ?";
        return new RowList(
                Objects.requireNonNull(statements.number("SELECT count(*)" + from, table)),
                statements.list(
                        "SELECT DISTINCT reason FROM (SELECT reason" + from + " LIMIT " + MAX_SAMPLED + ") LIMIT "
                                + MAX_NAMED,
                        row -> row.getString(1),
                        table),
                statements.list("SELECT pk" + from + " LIMIT " + MAX_NAMED, row -> key(row.getBytes(1)), table));
    }

    static String shortened(String text) {
        return Texts.shortened(text, MAX_TEXT);
    }

    private static String key(byte[] pk) {
        try {
            return shortened(PackedKey.unpack(pk).stream()
                    .map(part -> part instanceof byte[] bytes
                            ? "x'" + HexFormat.of().formatHex(bytes) + "'"
                            : String.valueOf(part))
                    .collect(Collectors.joining(", ", "(", ")")));
        } catch (IllegalArgumentException e) {
            return "a malformed key";
        }
    }
}
