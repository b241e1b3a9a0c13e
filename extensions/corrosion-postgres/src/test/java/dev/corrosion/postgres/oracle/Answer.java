package dev.corrosion.postgres.oracle;

import java.math.BigDecimal;
import java.math.MathContext;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.sql.Types;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** What a server makes of a statement: an error, or its rows, followed for a write by the count and the tables. */
record Answer(String state, String message, List<List<Object>> rows) {

    private static final Pattern PARAMETER = Pattern.compile("«(\\w+) ([^»]*)»");
    private static final Pattern WRITE = Pattern.compile("\\b(INSERT|UPDATE|DELETE)\\b");

    /** Runs a statement and takes back what it has written. */
    static Answer of(Connection connection, String sql) throws SQLException {
        boolean write = WRITE.matcher(sql).find();
        connection.setAutoCommit(!write);
        Matcher parameters = PARAMETER.matcher(sql);
        List<List<Object>> rows = new ArrayList<>();
        boolean written = false;
        try (PreparedStatement statement = connection.prepareStatement(parameters.replaceAll("?"))) {
            parameters.reset();
            for (int i = 1; parameters.find(); i++) {
                bind(statement, i, parameters.group(1), parameters.group(2));
            }
            if (statement.execute()) {
                rows.addAll(read(statement.getResultSet()));
                if (!sql.endsWith("/*sorted*/")) {
                    rows.sort(Comparator.comparing(Answer::sortKey));
                }
            } else {
                rows.add(List.of("count", statement.getUpdateCount()));
            }
            if (write) {
                written = true;
                try (Statement tables = connection.createStatement()) {
                    rows.addAll(read(tables.executeQuery("SELECT * FROM t ORDER BY id")));
                    rows.addAll(read(tables.executeQuery("SELECT * FROM r ORDER BY id")));
                }
            }
            return new Answer("", "", rows);
        } catch (SQLException e) {
            if (connection.isClosed()) {
                throw new SQLException("disconnected by " + sql, e);
            }
            String message = String.valueOf(e.getMessage()).lines().findFirst().orElse("");
            return written
                    ? new Answer("", "", List.of(List.of("unreadable table", message)))
                    : new Answer(String.valueOf(e.getSQLState()), message, List.of());
        } finally {
            if (write && !connection.isClosed()) {
                connection.rollback();
                connection.setAutoCommit(true);
            }
        }
    }

    private static void bind(PreparedStatement statement, int index, String setter, String text) throws SQLException {
        switch (setter) {
            case "int" -> statement.setInt(index, Integer.parseInt(text));
            case "long" -> statement.setLong(index, Long.parseLong(text));
            case "double" -> statement.setDouble(index, Double.parseDouble(text));
            case "decimal" -> statement.setBigDecimal(index, new BigDecimal(text));
            case "string" -> statement.setString(index, text);
            case "boolean" -> statement.setBoolean(index, Boolean.parseBoolean(text));
            case "bytes" -> statement.setBytes(index, HexFormat.of().parseHex(text));
            case "date" -> statement.setObject(index, LocalDate.parse(text));
            case "local" -> statement.setObject(index, LocalDateTime.parse(text));
            case "offset" -> statement.setObject(index, OffsetDateTime.parse(text));
            case "uuid" -> statement.setObject(index, UUID.fromString(text));
            case "unknown" -> statement.setObject(index, text, Types.OTHER);
            default -> throw new IllegalArgumentException(setter);
        }
    }

    private static List<List<Object>> read(ResultSet result) throws SQLException {
        List<List<Object>> rows = new ArrayList<>();
        int columns = result.getMetaData().getColumnCount();
        while (result.next()) {
            List<Object> row = new ArrayList<>();
            for (int i = 1; i <= columns; i++) {
                row.add(cell(result.getMetaData().getColumnType(i), result.getString(i)));
            }
            rows.add(row);
        }
        return rows;
    }

    private static Object cell(int type, @Nullable String text) {
        if (text == null) {
            return "NULL";
        }
        return switch (type) {
            case Types.SMALLINT, Types.INTEGER, Types.BIGINT -> Long.valueOf(text);
            case Types.NUMERIC, Types.DOUBLE, Types.REAL ->
                Double.isFinite(Double.parseDouble(text)) ? Double.valueOf(text) : text;
            default -> "'" + text + "'";
        };
    }

    private static String sortKey(List<Object> row) {
        return row.stream()
                .map(cell -> cell instanceof Number
                        ? new BigDecimal(cell.toString(), new MathContext(12)).stripTrailingZeros()
                        : cell)
                .toList()
                .toString();
    }

    boolean failed() {
        return !state.isEmpty();
    }

    /** Describes the first difference of the node's rows from these. */
    @Nullable String difference(Answer node) {
        if (rows.size() != node.rows.size()) {
            return rows.size() + " rows " + this + "; node: " + node.rows.size() + " rows " + node;
        }
        for (int i = 0; i < rows.size(); i++) {
            List<Object> expected = rows.get(i);
            List<Object> actual = node.rows.get(i);
            if (expected.size() != actual.size()) {
                return expected + "; node: " + actual;
            }
            for (int c = 0; c < expected.size(); c++) {
                if (!same(expected.get(c), actual.get(c))) {
                    return expected.get(c) + "; node: " + actual.get(c) + " (column " + (c + 1) + " of row "
                            + expected.get(0) + ")";
                }
            }
        }
        return null;
    }

    /** Allows for the documented difference that fractions have 15 digits, of which the last may be rounded otherwise. */
    private static boolean same(Object expected, Object actual) {
        if (expected instanceof Number a
                && actual instanceof Number b
                && (a instanceof Double || b instanceof Double)) {
            return Math.abs(a.doubleValue() - b.doubleValue()) <= 2e-14 * Math.abs(a.doubleValue());
        }
        return expected.equals(actual);
    }

    @Override
    public String toString() {
        String text = failed() ? state + message.replace("ERROR:", "") : rows.toString();
        return text.substring(0, Math.min(text.length(), 110));
    }
}
