package dev.corrosion.jdbc;

import static dev.corrosion.jdbc.TestNode.execute;
import static dev.corrosion.jdbc.TestNode.query;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.corrosion.Statement;
import dev.corrosion.WriteException;
import dev.corrosion.sql.SkipTriggers;
import dev.corrosion.sql.UncheckedWrites;
import java.nio.file.Path;
import java.sql.BatchUpdateException;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.SQLIntegrityConstraintViolationException;
import java.sql.Savepoint;
import java.util.List;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Foreign keys on one node. {@link ForeignKeyOracleTest} compares the ordinary cases with SQLite. */
class ForeignKeysTest {

    private static final String SCHEMA = """
            CREATE TABLE customer (id TEXT PRIMARY KEY, name TEXT);
            CREATE TABLE orders (id TEXT PRIMARY KEY, customer TEXT REFERENCES customer, item TEXT);
            CREATE TABLE line (id TEXT PRIMARY KEY, orders TEXT REFERENCES orders ON DELETE CASCADE);
            CREATE TABLE later (id TEXT PRIMARY KEY, customer TEXT REFERENCES customer DEFERRABLE INITIALLY DEFERRED);
            CREATE TABLE strict (id TEXT PRIMARY KEY,
              customer TEXT REFERENCES customer ON DELETE RESTRICT DEFERRABLE INITIALLY DEFERRED);
            CREATE TABLE note (id TEXT PRIMARY KEY, customer TEXT REFERENCES customer);
            CREATE TRIGGER notes AFTER DELETE ON customer BEGIN DELETE FROM note WHERE customer = OLD.id; END;
            CREATE TABLE chain (id INTEGER PRIMARY KEY, previous INTEGER REFERENCES chain ON DELETE CASCADE);
            CREATE TABLE link (id INTEGER PRIMARY KEY, untyped REFERENCES chain ON DELETE CASCADE, digits TEXT REFERENCES chain);
            CREATE INDEX chain_previous ON chain (previous);
            """;

    private static final String ORPHAN = "INSERT INTO orders VALUES ('p', 'nobody', 'tea')";

    @SuppressWarnings("NullAway.Init")
    private static TestNode node;

    @BeforeAll
    static void open(@TempDir Path directory) {
        node = TestNode.withSchema(directory, SCHEMA);
    }

    @AfterAll
    static void close() {
        node.close();
    }

    @BeforeEach
    void fill() {
        write(Stream.of("line", "orders", "later", "strict", "note", "customer", "link", "chain")
                .map(table -> "DELETE FROM " + table)
                .toArray(String[]::new));
        write(
                "INSERT INTO customer VALUES ('ann', 'Ann'), ('bob', 'Bob')",
                "INSERT INTO orders VALUES ('o', 'ann', 'tea')",
                "INSERT INTO line VALUES ('l', 'o')");
    }

    private static void write(String... sql) {
        node.corrosion.write(Stream.of(sql).map(Statement::of).toArray(Statement[]::new));
    }

    private static List<String> ids(String table) throws SQLException {
        try (Connection connection = node.connect()) {
            return query(connection, "SELECT id FROM " + table + " ORDER BY id");
        }
    }

    private static void assertRefused(ThrowingCallable call) {
        assertThatThrownBy(call)
                .isInstanceOfSatisfying(SQLIntegrityConstraintViolationException.class, e -> assertThat(e.getSQLState())
                        .isEqualTo("23503"));
    }

    @Test
    void saysWhichKeyIsBrokenAndWhatToDo() throws SQLException {
        assertThatThrownBy(() -> write("DELETE FROM customer"))
                .isInstanceOf(WriteException.class)
                .hasMessageContainingAll(
                        "orders (customer) still refers to the row of customer", "nothing was written");
        assertThatThrownBy(() -> write(ORPHAN)).hasMessageContaining("write that row first");
        try (Connection connection = node.connect()) {
            assertRefused(() -> execute(connection, "DELETE FROM customer"));
            assertRefused(() -> query(connection, ORPHAN + " RETURNING id"));
        }
        assertThat(ids("customer")).containsExactly("ann", "bob");
        assertThat(ids("orders")).containsExactly("o");
    }

    @Test
    void orphanStaysAndCanBeChanged() throws SQLException {
        write(UncheckedWrites.mark(ORPHAN));

        write("UPDATE orders SET customer = customer, item = 'milk'", "DELETE FROM customer WHERE id = 'bob'");

        assertThat(ids("orders")).containsExactly("o", "p");
    }

    @Test
    void replacedParentKeepsItsChildren() throws SQLException {
        write("REPLACE INTO customer VALUES ('ann', 'Anna')", "REPLACE INTO orders VALUES ('o', 'ann', 'milk')");

        assertThat(ids("line")).containsExactly("l");
    }

    @Test
    void uncheckedWriteCascadesButExactCopyDoesNot() throws SQLException {
        node.corrosion.write(SkipTriggers.STATEMENT, Statement.of("DELETE FROM orders"), Statement.of(ORPHAN));
        assertThat(ids("line")).containsExactly("l");

        write("INSERT INTO line VALUES ('m', 'p')", UncheckedWrites.mark("DELETE FROM orders"));
        assertThat(ids("line")).containsExactly("l");
    }

    @Test
    void triggerMayRemoveTheChildren() throws SQLException {
        write("INSERT INTO note VALUES ('n', 'bob')", "DELETE FROM customer WHERE id = 'bob'");

        assertThat(ids("note")).isEmpty();
    }

    @Test
    void checkLeavesTheNumberOfChanges() {
        assertThat(node.corrosion
                        .write(
                                Statement.of("DELETE FROM customer WHERE id = 'bob'"),
                                Statement.of("UPDATE orders SET item = 'milk' WHERE changes() = 1"))
                        .rowsAffectedBy())
                .containsExactly(1L, 1L);
    }

    @Test
    void cascadeLeavesTheNumberOfChanges() throws SQLException {
        write("INSERT INTO line VALUES ('m', 'o'), ('n', 'o')", "INSERT INTO orders VALUES ('p', 'bob', 'tea')");
        try (Connection connection = node.begin()) {
            execute(connection, "DELETE FROM orders");
            assertThat(query(connection, "SELECT changes()")).containsExactly("2");
            connection.rollback();
        }
        write("DELETE FROM orders", "INSERT INTO customer (id) VALUES (changes())");
        assertThat(ids("customer")).containsExactly("2", "ann", "bob");
    }

    @Test
    void childIsComparedWithTheTypeOfItsParent() throws SQLException {
        write(
                "INSERT INTO chain (id) VALUES (1), (2)",
                "INSERT INTO link VALUES (1, '1', NULL), (2, 1, NULL), (3, '1.0', NULL), (4, '2', '02')");

        write("DELETE FROM chain WHERE id = 1");

        assertThat(ids("link")).containsExactly("4");
        write("UPDATE link SET untyped = NULL");
        assertThatThrownBy(() -> write("DELETE FROM chain")).hasMessageContaining("link (digits) still refers");
    }

    @Test
    void cascadesDeeperThanTriggersCan() throws SQLException {
        write("WITH RECURSIVE n(i) AS (VALUES (2000) UNION ALL SELECT i - 1 FROM n WHERE i > 1)"
                + " INSERT INTO chain SELECT i, nullif(i - 1, 0) FROM n");

        write("DELETE FROM chain WHERE id = 2");

        assertThat(ids("chain")).containsExactly("1");
    }

    @Test
    void deferredKeyIsCheckedAtTheCommitUnlessItRestricts() throws SQLException {
        try (Connection connection = node.begin()) {
            execute(connection, "INSERT INTO strict VALUES ('s', 'bob')");
            assertRefused(() -> execute(connection, "DELETE FROM customer WHERE id = 'bob'"));
            Savepoint before = connection.setSavepoint();
            execute(connection, "INSERT INTO later VALUES ('x', 'nobody')");
            connection.rollback(before);
            connection.commit();

            execute(connection, "INSERT INTO later VALUES ('y', 'nobody')");
            assertRefused(connection::commit);
        }
        assertThat(ids("strict")).containsExactly("s");
        assertThat(ids("later")).isEmpty();
    }

    @Test
    void batchKeepsTheEntriesBeforeTheRefusedOne() throws SQLException {
        try (Connection connection = node.begin();
                PreparedStatement insert = connection.prepareStatement("INSERT INTO orders VALUES (?1, ?1, 'tea')")) {
            for (String customer : List.of("bob", "nobody", "ann")) {
                insert.setString(1, customer);
                insert.addBatch();
            }
            assertThatThrownBy(insert::executeBatch).isInstanceOf(BatchUpdateException.class);
            connection.commit();
        }
        assertThat(ids("orders")).containsExactly("bob", "o");
    }

    @Test
    void replayRefusesAndCascadesAgain() throws SQLException {
        try (Connection connection = node.begin()) {
            assertRefused(() -> execute(connection, ORPHAN));
            assertThat(query(connection, "DELETE FROM orders RETURNING id")).containsExactly("o");
            write("INSERT INTO customer VALUES ('cy', 'Cy')"); // suspends the transaction
            connection.commit();
        }
        assertThat(ids("orders")).isEmpty();
        assertThat(ids("line")).isEmpty();
    }

    @Test
    void refusalBesideAnOpenResultUndoesOnlyItsStatement() throws SQLException {
        try (Connection connection = node.begin()) {
            try (PreparedStatement update =
                            connection.prepareStatement("UPDATE customer SET name = '' RETURNING id, 1.5 AS n, NULL");
                    ResultSet open = update.executeQuery()) {
                assertThat(open.next()).isTrue();
                assertThat(execute(connection, "INSERT INTO line VALUES ('m', 'o')"))
                        .isOne();
                assertRefused(() -> execute(connection, ORPHAN));
                assertThat(query(connection, "SELECT id FROM orders")).containsExactly("o");

                assertThat(open.getString("id")).isEqualTo("ann");
                assertThat(open.next()).isTrue();
                assertThat(open.getRow()).isEqualTo(2);
                assertThat(open.getString(1)).isEqualTo("bob");
                assertThat(open.getObject("N")).isEqualTo(1.5);
                assertThat(open.getInt(3)).isZero();
                assertThat(open.wasNull()).isTrue();
                assertThat(open.getMetaData().getColumnLabel(2)).isEqualTo("n");
                assertThat(open.next()).isFalse();
            }
            write("INSERT INTO chain (id) VALUES (1)"); // suspends the transaction
            connection.commit();
        }
        assertThat(ids("orders")).containsExactly("o");
        assertThat(ids("line")).containsExactly("l", "m");
    }
}
