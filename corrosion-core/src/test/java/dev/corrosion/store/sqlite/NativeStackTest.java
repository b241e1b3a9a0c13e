package dev.corrosion.store.sqlite;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.Statement;
import dev.corrosion.internal.Pool;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.sqlite.Function;

/** A change of thread costs as much as many rows. */
class NativeStackTest {

    private static final String ROWS =
            "WITH RECURSIVE t(name) AS (SELECT 1 UNION ALL SELECT name + 1 FROM t WHERE name < 1000) ";

    /** The thread that has computed each row. */
    private final List<Thread> computing = new ArrayList<>();

    private Connection open() throws SQLException {
        Connection connection = DriverConnection.open(":memory:", new Properties());
        Function.create(connection, "seen", new Function() {
            @Override
            protected void xFunc() {
                computing.add(Thread.currentThread());
            }
        });
        return connection;
    }

    @ParameterizedTest
    @ValueSource(strings = {"?1", "lower('%' || ?1) ESCAPE '!'", "replace(?1, '!%', '!!%') || '%' COLLATE nocase"})
    void aPatternNeedsOnlyWhatItsWildcardsNeed(String pattern) throws Exception {
        try (Connection connection = open();
                PreparedStatement query = connection.prepareStatement(
                        ROWS + "SELECT seen() FROM t WHERE name LIKE " + pattern + " AND name <> ?2")) {
            query.setString(1, "%");
            query.setString(2, "x".repeat(5000));
            ResultSet rows = query.executeQuery();
            rows.next();
            computing.clear();
            rows.next();
            assertThat(computing).containsExactly(Thread.currentThread());
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"name LIKE ?", "doc ->> 'a'", "json_set(doc, '$.b', name)", "json_extract(doc, '$.a')"})
    void ordinaryRowsFitASmallStack(String column) {
        assertThat(new SqlDepth("SELECT " + column + " FROM t", name -> {}).running)
                .isLessThanOrEqualTo(column.contains("LIKE") ? 64 << 10 : 136 << 10);
    }

    @Test
    void aStoredPatternIsMatchedInBatches() throws Exception {
        try (Connection connection = open()) {
            Set<Integer> batches = new HashSet<>();
            Set<Thread> called = new HashSet<>();
            Statement query = Statement.of(ROWS + "SELECT seen() FROM t WHERE name LIKE name");
            Statements.forEachRow(connection, query, false, row -> {
                batches.add(computing.size());
                called.add(Thread.currentThread());
            });
            assertThat(computing).hasSize(1000).doesNotContain(Thread.currentThread());
            assertThat(batches).hasSizeBetween(4, 20);
            assertThat(called).containsExactly(Thread.currentThread());
        }
    }

    @Test
    void aLongPatternMatchesInAnyRow() throws Exception {
        try (Connection connection = open()) {
            String query = ROWS + "SELECT 1 FROM t WHERE 'a' NOT LIKE hex(zeroblob(name * 20))";
            assertThat(Statements.query(connection, Statement.of(query))).hasSize(1000);
        }
    }

    @Test
    void constantRowsAreNoTerms() throws Exception {
        try (Connection connection = open()) {
            String query = "SELECT 0 UNION ALL VALUES (1)" + ",(1)".repeat(50_000);
            assertThat(Statements.query(connection, Statement.of(query))).hasSize(50_002);
        }
    }

    @Test
    void threadsOfPoolsComputeRowsThemselves() throws Exception {
        FutureTask<Boolean> has = new FutureTask<>(() -> NativeStack.has(NativeStack.LARGE));
        Pool pool = new Pool("test", 1, 1);
        pool.execute(has);
        assertThat(has.get()).isTrue();
        pool.shutdown();
    }
}
