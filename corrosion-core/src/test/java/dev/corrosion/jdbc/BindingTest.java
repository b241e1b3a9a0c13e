package dev.corrosion.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.corrosion.CorrosionOptions.SchemaSource;
import dev.corrosion.Row;
import dev.corrosion.Statement;
import dev.corrosion.sql.PlainSql;
import dev.corrosion.store.sqlite.ConnectionFactory;
import dev.corrosion.store.sqlite.UserSql;
import dev.corrosion.store.sqlite.rewrite.Rewrite.Rewritten;
import java.math.BigDecimal;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLDataException;
import java.sql.SQLException;
import java.time.DayOfWeek;
import java.time.Instant;
import java.time.Month;
import java.time.Period;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What is bound or refused by its place in the syntax tree, and what happens without a tree. */
class BindingTest {

    private static final String DEEP = "(".repeat(250) + "?" + ")".repeat(250);

    private static TestNode node;

    @BeforeAll
    static void start(@TempDir Path directory) {
        node = TestNode.withSchema(directory, """
                CREATE TABLE t (name TEXT PRIMARY KEY, note TEXT);
                CREATE TABLE n (id INTEGER PRIMARY KEY, title TEXT);""");
        node.corrosion.write(Statement.of("INSERT INTO t VALUES (?, '')", Month.MAY));
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    private static List<Row> rows(String condition, Object value) {
        return node.corrosion.query(Statement.of("SELECT * FROM t WHERE " + condition, value));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "name > ?",
                "? BETWEEN name AND name",
                "name <= coalesce(?, name)",
                "(name, note) > (?, '') ORDER BY name, note",
                "name = max(name, ?)"
            })
    void refusesToOrderWhatIsStoredInAnotherOrder(String condition) throws SQLException {
        for (Object value : List.of(Month.APRIL, DayOfWeek.FRIDAY, Period.ofDays(9))) {
            assertThatThrownBy(() -> rows(condition, value))
                    .hasMessageContaining("parameter 1: a " + value.getClass().getSimpleName());
            try (Connection connection = node.connect();
                    PreparedStatement query = connection.prepareStatement("SELECT * FROM t WHERE " + condition)) {
                query.setObject(1, value);
                assertThatThrownBy(query::executeQuery).isInstanceOf(SQLDataException.class);
            }
        }
    }

    @Test
    void anInsertGetsTheColumnsOfTheSchemaAfterAMigration(@TempDir Path directory) throws SQLException {
        String schema = "CREATE TABLE a (id INTEGER PRIMARY KEY%1$s); CREATE TABLE b (id INTEGER PRIMARY KEY%1$s);";
        String copy = "INSERT INTO a SELECT * FROM b";
        try (TestNode other = TestNode.withSchema(directory, schema.formatted(""));
                Connection connection = other.connect()) {
            other.corrosion.write(Statement.of(copy));
            TestNode.execute(connection, copy);

            other.corrosion.migrate(List.of(new SchemaSource("schema", schema.formatted(", n INTEGER"))), false);

            other.corrosion.write(Statement.of(copy), Statement.of("INSERT INTO b VALUES (1, 7)"));
            TestNode.execute(connection, copy);
            assertThat(TestNode.query(connection, "SELECT n FROM a")).containsExactly("7");
        }
    }

    @Test
    void aLongTextIsRewrittenOnceForEachSchema() throws SQLException {
        String query = "SELECT price / 4 FROM p WHERE '" + "x".repeat(200_000) + "' > ''";
        try (Connection connection = ConnectionFactory.openInMemory()) {
            PlainSql.update(connection, "CREATE TABLE p (price NUMERIC)");
            Rewritten exact = UserSql.of(connection, query);
            assertThat(UserSql.of(connection, query)).isSameAs(exact);

            PlainSql.update(connection, "DROP TABLE p");
            PlainSql.update(connection, "CREATE TABLE p (price INTEGER)");

            assertThat(UserSql.of(connection, query).sql().length())
                    .isEqualTo(query.length())
                    .isLessThan(exact.sql().length());
        }
    }

    @Test
    void findsAMonthByEquality() {
        assertThat(rows("name = ?", Month.MAY)).hasSize(1);
        assertThat(rows("name IN (?)", List.of(Month.APRIL, Month.MAY))).hasSize(1);
    }

    @Test
    void sqliteReportsWrongSyntax() {
        for (Object value : List.of(BigDecimal.ONE, Instant.EPOCH, List.of(1, 2), new UUID(1, 2), (short) 1)) {
            assertThatThrownBy(() -> rows("name IN (?) ODER BY name", value))
                    .hasMessageContaining("near \"ODER\": syntax error");
            assertThatThrownBy(() -> node.corrosion.write(Statement.of("INSERT INTO n VALUS (1, ?)", value)))
                    .hasMessageContaining("near \"VALUS\": syntax error");
        }
    }

    @Test
    void statementThatIsTooDeepTakesOnlyValuesWithOneForm() {
        assertThat(rows("length(name) = " + DEEP, (short) 3)).hasSize(1);
        for (Object value : List.of(BigDecimal.ONE, Instant.EPOCH, new UUID(1, 2))) {
            assertThatThrownBy(() -> rows("name = " + DEEP, value)).hasMessageContaining("nested too deeply");
        }
    }

    @Test
    void insertThatIsTooDeepIsRefusedIfItsTableGeneratesIds() {
        node.corrosion.write(Statement.of("INSERT INTO t (name) VALUES (" + DEEP + ")", "deep"));

        assertThatThrownBy(() -> node.corrosion.write(Statement.of("INSERT INTO n (title) VALUES (" + DEEP + ")", "a")))
                .hasMessageContaining("cannot get ids");
    }

    @Test
    void compoundThatBeginsWithValuesGetsIds() {
        node.corrosion.write(Statement.of("INSERT INTO n (title) VALUES ('a') UNION ALL SELECT 'b'"));

        assertThat(node.corrosion.query(Statement.of("SELECT id FROM n"))).hasSize(2);
    }
}
