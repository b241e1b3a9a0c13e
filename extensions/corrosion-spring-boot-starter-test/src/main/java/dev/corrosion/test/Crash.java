package dev.corrosion.test;

import dev.corrosion.CorrosionException;
import dev.corrosion.internal.NodeInternals;
import dev.corrosion.internal.SqliteUri;
import dev.corrosion.sql.PlainSql;
import dev.corrosion.test.network.InMemoryNetwork;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Simulates a crash of a node. The node is first disconnected from the network, so that it cannot announce that it
 * leaves. It is then closed while its databases are being read by another connection, which keeps their WAL files and
 * prevents the node from recording an orderly shutdown. On the next start the node recovers as after a crash.
 */
final class Crash {

    private static final Logger log = LoggerFactory.getLogger(Crash.class);

    private Crash() {}

    static void of(TestNode node, InMemoryNetwork network) {
        network.unplug(node.address());
        List<Connection> readers = new ArrayList<>();
        try {
            Path database = node.database();
            read(database, readers);
            read(database.resolveSibling(database.getFileName() + "-subscriptions"), readers);
            NodeInternals.of(node.corrosion()).limitHandOver(Duration.ZERO);
            node.corrosion().close();
        } catch (SQLException e) {
            throw new CorrosionException(
                    "Failed to simulate a crash of " + node + " because its database cannot be read: " + e, e);
        } finally {
            readers.forEach(Crash::close);
        }
    }

    /**
     * Starts a read transaction. The connection is read-only, because the last connection that can write truncates the
     * WAL when it is closed.
     */
    private static void read(Path file, List<Connection> readers) throws SQLException {
        if (Files.exists(file)) {
            Connection reader = DriverManager.getConnection("jdbc:sqlite:" + SqliteUri.of(file) + "?mode=ro");
            readers.add(reader);
            PlainSql.execute(reader, "BEGIN");
            PlainSql.execute(reader, "SELECT count(*) FROM sqlite_schema");
        }
    }

    private static void close(Connection reader) {
        try {
            reader.close();
        } catch (SQLException e) {
            log.warn("Failed to close a connection to the database of a crashed node: {}", e.toString());
        }
    }
}
