package dev.corrosion.postgres.sql;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.postgres.catalog.Catalog;
import dev.corrosion.postgres.catalog.Catalog.SessionInfo;
import dev.corrosion.postgres.sql.PgStatement.Kind;
import dev.corrosion.postgres.type.PgType;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.ZoneOffset;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.sqlite.SQLiteDataSource;

/** Runs queries of the schema, as clients send them, on the catalogue of a database. */
class CatalogQueriesTest {

    private static final SQLiteDataSource NODE = new SQLiteDataSource();
    private static final Catalog CATALOG = new Catalog(NODE);

    private final SqlTranslator translator = new SqlTranslator(name -> null);

    @BeforeAll
    static void createTables(@TempDir Path directory) throws SQLException {
        NODE.setUrl("jdbc:sqlite:" + directory.resolve("node.db"));
        try (Connection connection = NODE.getConnection();
                Statement statement = connection.createStatement()) {
            statement.execute("CREATE TABLE todos (id TEXT PRIMARY KEY, title TEXT NOT NULL DEFAULT '', size INTEGER)");
            statement.execute("CREATE INDEX todos_size ON todos (size)");
        }
    }

    @AfterAll
    static void close() {
        CATALOG.close();
    }

    static String[] queries() {
        return Arrays.stream(ValuesTest.resource("catalog-queries.sql").split("\n\n", -1))
                .filter(query -> query.contains("SELECT"))
                .toArray(String[]::new);
    }

    @ParameterizedTest
    @MethodSource("queries")
    void runs(String query) throws SQLException {
        PgStatement translated =
                translator.plan(query, ZoneOffset.UTC, List.of()).statement();
        assertThat(translated.kind()).isEqualTo(Kind.CATALOG_QUERY);
        try (Connection connection = CATALOG.connect(new SessionInfo("ann", "corrosion", 7), new HashMap<>());
                PreparedStatement statement = connection.prepareStatement(translated.sql())) {
            for (int i = 0; i < translated.parameters().size(); i++) {
                statement.setObject(i + 1, "todos");
            }
            try (ResultSet rows = statement.executeQuery()) {
                assertThat(rows.getMetaData().getColumnCount()).isPositive();
                rows.next();
            }
        }
    }

    @Test
    void knowsTheTypesOfTheCatalogue() {
        PgStatement query = translator
                .plan(
                        "SELECT oid, relname, relkind = 'r', oid::regclass FROM pg_class WHERE oid = $1 AND relname = $2",
                        ZoneOffset.UTC,
                        List.of())
                .statement();
        assertThat(query.parameters()).containsExactly(PgType.OID, PgType.TEXT);
        assertThat(query.columns()).containsExactly(PgType.OID, PgType.NAME, PgType.BOOL, PgType.REGCLASS);
    }
}
