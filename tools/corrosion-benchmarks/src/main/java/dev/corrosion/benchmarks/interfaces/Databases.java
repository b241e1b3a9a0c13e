package dev.corrosion.benchmarks.interfaces;

import dev.corrosion.Corrosion;
import dev.corrosion.Statement;
import dev.corrosion.benchmarks.support.HttpConnection;
import dev.corrosion.benchmarks.support.Nodes;
import dev.corrosion.benchmarks.support.TemporaryDirectory;
import dev.corrosion.client.ClientOptions;
import dev.corrosion.client.CorrosionClient;
import dev.corrosion.http.HttpApi;
import dev.corrosion.http.HttpApiOptions;
import dev.corrosion.http.server.HttpServer;
import dev.corrosion.http.server.HttpServerOptions;
import dev.corrosion.postgres.server.PostgresOptions;
import dev.corrosion.postgres.server.PostgresServer;
import dev.corrosion.spring.CorrosionTemplate;
import dev.corrosion.spring.LiveStreams;
import java.io.IOException;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Deque;
import java.util.List;
import java.util.Locale;
import org.sqlite.SQLiteConfig;

/** A node without peers and a plain SQLite file, with the same tables and rows. Both flush each commit. */
final class Databases {

    /** A way to the rows. All but the first lead to the node. */
    enum Interface {
        SQLITE,
        CORE,
        TEMPLATE,
        JDBC,
        JPA,
        CLIENT,
        HTTP,
        POSTGRES;

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    private static final int FILL_ROWS = 1000;

    private final Deque<AutoCloseable> opened;
    private final Corrosion node;
    private final Connection plain;

    /** @param opened gets all that the caller must close, the last first */
    Databases(int tables, int rows, Deque<AutoCloseable> opened) throws IOException, SQLException {
        this.opened = opened;
        TemporaryDirectory directory = keep(TemporaryDirectory.create("corrosion-interfaces"));
        String schema = schema(tables);
        node = keep(Corrosion.open(Nodes.options(directory.path(), schema).build()));
        SQLiteConfig config = new SQLiteConfig();
        config.setJournalMode(SQLiteConfig.JournalMode.WAL);
        config.setSynchronous(SQLiteConfig.SynchronousMode.FULL);
        plain = keep(config.createConnection("jdbc:sqlite:" + directory.path().resolve("plain.db")));
        try (java.sql.Statement statement = plain.createStatement()) {
            statement.executeUpdate("BEGIN; " + schema + " COMMIT");
            for (int from = 0; from < rows; from += FILL_ROWS) {
                String insert = "WITH RECURSIVE ids (id) AS (SELECT " + from
                        + " UNION ALL SELECT id + 1 FROM ids LIMIT "
                        + Math.min(FILL_ROWS, rows - from) + ") INSERT INTO item SELECT id, id / " + Access.SHELF_ROWS
                        + ", 'item ' || id, -0.5, 'a note of some length on item ' || id FROM ids";
                statement.executeUpdate(insert);
                node.write(Statement.of(insert));
            }
        }
    }

    private static String schema(int tables) {
        StringBuilder schema = new StringBuilder();
        for (int i = 0; i < tables; i++) {
            String table = i == tables / 2 ? "item" : "other" + i;
            schema.append("CREATE TABLE " + table + " (id INTEGER PRIMARY KEY, shelf INTEGER, name TEXT, price REAL,"
                    + " note TEXT); CREATE INDEX " + table + "_shelf ON " + table + " (shelf);");
        }
        return schema.toString();
    }

    Access open(Interface way) throws IOException, SQLException {
        return switch (way) {
            case SQLITE -> new JdbcAccess(plain);
            case CORE -> new ApiAccess(node);
            case TEMPLATE -> new TemplateAccess(keep(new CorrosionTemplate(node, new LiveStreams())));
            case JDBC -> new JdbcAccess(keep(node.dataSource().getConnection()));
            case JPA -> new JpaAccess(keep(JpaAccess.factory(node.dataSource())));
            case CLIENT ->
                new ApiAccess(
                        keep(CorrosionClient.connect(ClientOptions.of(List.of("http://127.0.0.1:" + serveHttp())))));
            case HTTP -> {
                int port = serveHttp();
                HttpAccess access = new HttpAccess(keep(new HttpConnection(port)), port);
                access.read(0); // the server waits only briefly for a first request
                yield access;
            }
            case POSTGRES -> {
                int port = keep(PostgresServer.start(node, PostgresOptions.local(0)))
                        .address()
                        .getPort();
                yield new PostgresAccess(keep(
                        DriverManager.getConnection("jdbc:postgresql://127.0.0.1:" + port + "/node?user=benchmark")));
            }
        };
    }

    private int serveHttp() {
        HttpApi api = keep(new HttpApi(node, HttpApiOptions.DEFAULT));
        HttpServerOptions usual = HttpServerOptions.of("127.0.0.1", 0);
        Duration idle = Duration.ofDays(1); // a connection waits while the other interfaces warm up
        HttpServerOptions options = new HttpServerOptions(
                usual.host(),
                0,
                null,
                false,
                usual.maxConnections(),
                usual.maxHeaderBytes(),
                usual.requestTimeout(),
                idle);
        return keep(HttpServer.start(api, options)).address().getPort();
    }

    private <T extends AutoCloseable> T keep(T resource) {
        opened.push(resource);
        return resource;
    }
}
