package dev.corrosion.jdbc;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.Statement;
import dev.corrosion.sql.SqlValues;
import java.math.BigDecimal;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.Date;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Time;
import java.sql.Timestamp;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.util.ArrayList;
import java.util.List;
import javax.sql.rowset.CachedRowSet;
import javax.sql.rowset.RowSetProvider;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The metadata of a result and {@code getObject} agree on the type of a decimal or a time. */
class ResultTypesTest {

    private static final Instant AT = Instant.parse("2026-03-01T08:00:00.123456789Z");
    private static final LocalDateTime LOCAL = LocalDateTime.parse("2026-03-01T09:00:00");
    private static final LocalDate DAY = LocalDate.parse("2026-03-01");

    @SuppressWarnings("NullAway.Init")
    private static TestNode node;

    @BeforeAll
    static void open(@TempDir Path directory) {
        node = TestNode.withSchema(directory, """
                CREATE TABLE t (id TEXT PRIMARY KEY, price DECIMAL(15,2), at TIMESTAMP, local DATETIME, day DATE, opens TIME);
                CREATE TABLE odd (id TEXT PRIMARY KEY, at TIMESTAMP, day DATE);""");
        node.corrosion.write(
                Statement.of(
                        "INSERT INTO t VALUES ('a', 10.5, ?, ?, ?, ?)", AT, LOCAL, DAY, LocalTime.NOON.plusNanos(5)),
                Statement.of("INSERT INTO odd VALUES ('a', 1700000000, ?)", LocalDate.MAX));
    }

    @AfterAll
    static void close() {
        node.close();
    }

    private static CachedRowSet first(String sql) throws SQLException {
        CachedRowSet set = RowSetProvider.newFactory().createCachedRowSet();
        try (Connection connection = node.connect();
                PreparedStatement query = connection.prepareStatement(sql)) {
            set.populate(query.executeQuery());
        }
        assertThat(set.next()).isTrue();
        return set;
    }

    @Test
    void calculatedColumnHasTheNameAndClassOfItsType() throws SQLException {
        List<String> types = new ArrayList<>();
        try (Connection connection = node.connect();
                PreparedStatement query = connection.prepareStatement(
                        "SELECT price, sum(price), price / 4, max(price), local, max(at), min(day), max(opens) FROM t");
                ResultSet rows = query.executeQuery()) {
            assertThat(rows.next()).isTrue();
            for (int i = 1; i <= rows.getMetaData().getColumnCount(); i++) {
                types.add(rows.getMetaData().getColumnTypeName(i));
                assertThat(rows.getObject(i))
                        .isInstanceOf(classOf(rows.getMetaData().getColumnClassName(i)))
                        .isNotInstanceOf(String.class);
            }
        }
        assertThat(types)
                .containsExactly("DECIMAL", "NUMERIC", "NUMERIC", "NUMERIC", "DATETIME", "TIMESTAMP", "DATE", "TIME");
    }

    private static Class<?> classOf(String name) {
        return List.<Class<?>>of(BigDecimal.class, Timestamp.class, Date.class, Time.class).stream()
                .filter(type -> type.getName().equals(name))
                .findAny()
                .orElseThrow();
    }

    @Test
    void rowSetReadsTimes() throws SQLException {
        try (CachedRowSet row = first("SELECT at, local, max(day), opens, sum(price) FROM t")) {
            assertThat(row.getTimestamp(1).toInstant()).isEqualTo(AT);
            assertThat(row.getTimestamp(2).toLocalDateTime()).isEqualTo(LOCAL);
            assertThat(row.getDate(3).toLocalDate()).isEqualTo(DAY);
            assertThat(row.getTime(4).toLocalTime()).isEqualTo(LocalTime.NOON);
            assertThat(row.getBigDecimal(5)).isEqualTo(new BigDecimal("10.50"));
        }
    }

    @Test
    void valueThatJdbcHasNoTimeForStaysAsItIsStored() throws SQLException {
        try (CachedRowSet row = first("SELECT at, day FROM odd")) {
            assertThat(row.getObject(1)).isEqualTo(1_700_000_000);
            assertThat(row.getObject(2)).isInstanceOf(String.class);
        }
    }

    @Test
    void timeThatWasReadIsWrittenAndServedAsItIsStored() throws SQLException {
        try (CachedRowSet row = first("SELECT local, opens FROM t");
                Connection connection = node.begin();
                PreparedStatement copy =
                        connection.prepareStatement("UPDATE t SET local = ?, opens = ? RETURNING local, opens")) {
            copy.setObject(1, row.getObject(1));
            copy.setObject(2, row.getObject(2));
            try (ResultSet written = copy.executeQuery()) {
                assertThat(written.next()).isTrue();
                assertThat(SqlValues.readAll(written, 1, 2))
                        .containsExactly("2026-03-01T09:00:00.000000000", "12:00:00.000000005");
            }
        }
    }
}
