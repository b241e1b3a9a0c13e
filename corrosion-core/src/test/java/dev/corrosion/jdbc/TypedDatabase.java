package dev.corrosion.jdbc;

import dev.corrosion.Corrosion;
import dev.corrosion.CorrosionException;
import dev.corrosion.Row;
import dev.corrosion.Statement;
import java.math.BigDecimal;
import java.math.MathContext;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Timestamp;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Runs the SQL of {@link TypedGrammar} on a node or on PostgreSQL, and gives answers that are equal if their values are. */
record TypedDatabase(Connection connection, boolean isNode) {

    static final String FAILED = "failed: ";

    private static final Pattern PARAMETER = Pattern.compile("\\?(\\w+)'([^']*)'");
    private static final Pattern DIALECTS = Pattern.compile("«(.*?)¦(.*?)»");
    private static final Pattern WRITE = Pattern.compile("INSERT|UPDATE|DELETE");
    private static final Pattern DECIMAL = Pattern.compile("(?<==)-?\\d+\\.\\d+(?=[,\\]])");

    static String inDialect(String sql, boolean isNode) {
        return DIALECTS.matcher(sql).replaceAll(isNode ? "$1" : "$2");
    }

    /** Returns whether an answer has a decimal that a subquery or view may cut. */
    static boolean hasLongDecimal(String answer) {
        return DECIMAL.matcher(answer).results().anyMatch(number -> new BigDecimal(number.group()).precision() > 15);
    }

    static String rounded(String answer) {
        return DECIMAL.matcher(answer).replaceAll(number -> text(new BigDecimal(number.group(), new MathContext(12))));
    }

    /** Returns the sorted rows of a statement, and the tables after a write, which it then takes back. */
    String answer(String sql) {
        try {
            connection.setAutoCommit(false);
            try {
                StringBuilder answer = new StringBuilder(run(sql));
                for (String table : WRITE.matcher(sql).find() ? List.of("t", "log", "k") : List.<String>of()) {
                    answer.append("\n").append(table).append(":\n").append(run("SELECT * FROM " + table));
                }
                return answer.toString();
            } finally {
                connection.rollback();
            }
        } catch (SQLException e) {
            return FAILED + e.getMessage();
        }
    }

    String run(String sql) throws SQLException {
        String text = inDialect(sql, isNode);
        try (PreparedStatement statement =
                connection.prepareStatement(PARAMETER.matcher(text).replaceAll("?"))) {
            int number = 1;
            for (MatchResult parameter : PARAMETER.matcher(text).results().toList()) {
                statement.setObject(number++, value(parameter.group(1), parameter.group(2)));
            }
            return statement.execute() ? rows(statement.getResultSet()) : "";
        }
    }

    /** Returns the first result of a live query that selects only ids, in the form of {@link #answer}. */
    String live(Corrosion node, String sql) {
        String text = inDialect(sql, true);
        Object[] values = PARAMETER
                .matcher(text)
                .results()
                .map(one -> value(one.group(1), one.group(2)))
                .toArray();
        try {
            List<Row> rows = node.live(Statement.of(PARAMETER.matcher(text).replaceAll("?"), values))
                    .blockFirst();
            return Objects.requireNonNull(rows).stream()
                    .map(row -> "[id=" + row.get(0) + "]")
                    .sorted()
                    .collect(Collectors.joining("\n"));
        } catch (CorrosionException e) {
            return FAILED + e.getMessage();
        }
    }

    private Object value(String type, String text) {
        return switch (type) {
            case "BigDecimal" -> new BigDecimal(text);
            case "Integer" -> Integer.valueOf(text);
            case "Instant" -> isNode ? OffsetDateTime.parse(text).toInstant() : OffsetDateTime.parse(text);
            case "Timestamp" -> Timestamp.from(OffsetDateTime.parse(text).toInstant());
            case "OffsetDateTime" -> OffsetDateTime.parse(text);
            case "LocalDateTime" -> LocalDateTime.parse(text);
            case "LocalDate" -> LocalDate.parse(text);
            case "LocalTime" -> LocalTime.parse(text);
            default -> text;
        };
    }

    private static String rows(ResultSet result) throws SQLException {
        List<String> rows = new ArrayList<>();
        while (result.next()) {
            List<String> cells = new ArrayList<>();
            for (int i = 1; i <= result.getMetaData().getColumnCount(); i++) {
                String label = result.getMetaData().getColumnLabel(i);
                cells.add(label + "=" + (result.getString(i) == null ? null : cell(result, i, label)));
            }
            rows.add(cells.toString());
        }
        return String.join("\n", rows.stream().sorted().toList());
    }

    private static @Nullable Object cell(ResultSet row, int column, String label) throws SQLException {
        return switch (label) {
            case "at" -> row.getObject(column, OffsetDateTime.class).toInstant();
            case "wall" -> row.getObject(column, LocalDateTime.class);
            case "due" -> row.getObject(column, LocalDate.class);
            case "opens" -> row.getObject(column, LocalTime.class);
            case "s" -> row.getString(column);
            default -> text(row.getBigDecimal(column));
        };
    }

    private static String text(BigDecimal number) {
        return number.stripTrailingZeros().toPlainString();
    }
}
