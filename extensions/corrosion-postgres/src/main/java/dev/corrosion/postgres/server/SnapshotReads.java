package dev.corrosion.postgres.server;

import dev.corrosion.ActorId;
import dev.corrosion.Corrosion;
import dev.corrosion.NodeStatus;
import dev.corrosion.internal.Sha256;
import dev.corrosion.sql.PlainSql;
import dev.corrosion.values.internal.PlainResult;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Queries that a transaction has run on a snapshot. If they have the same results on the writer, the transaction can continue
 * there as if it had held the writer from its start. Not thread-safe.
 */
final class SnapshotReads {

    private static final int MAX_BYTES = 256 * 1024;
    private static final int OBJECT_BYTES = 48;

    /** Local writes are counted, since the version of the node shows them only when they are on disk. */
    private record Versions(long writes, Map<ActorId, NodeStatus.Versions> received) {}

    private record Query(String sql, List<@Nullable Object> parameters) {}

    private final Corrosion node;

    /** Versions of the node from before the snapshot. If there is no new one, even varying results hold. */
    private final Versions versions;

    private final Set<Query> queries = new LinkedHashSet<>();
    private final Running running;
    private long bytes;
    private boolean complete = true;

    SnapshotReads(Corrosion node, Running running) {
        this.node = node;
        this.versions = versions(node);
        this.running = running;
    }

    private static Versions versions(Corrosion node) {
        NodeStatus status = node.status();
        Map<ActorId, NodeStatus.Versions> received = new HashMap<>(status.versions());
        received.remove(node.actorId());
        return new Versions(Objects.requireNonNull(status.counters().get("corrosion.writes")), received);
    }

    void add(String sql, List<@Nullable Object> parameters) {
        if (complete && queries.add(new Query(sql, new ArrayList<>(parameters)))) {
            bytes += OBJECT_BYTES + sql.length();
            for (Object parameter : parameters) {
                bytes += OBJECT_BYTES + bytesOf(parameter).length;
            }
            if (bytes > MAX_BYTES) {
                addUnknown();
            }
        }
    }

    /** Notes a read that cannot be repeated. Any new version is a conflict then. */
    void addUnknown() {
        complete = false;
        queries.clear();
    }

    /** Returns a digest of the results; null if not all queries are known. */
    @Nullable String resultsOn(Connection snapshot) throws SQLException {
        return complete ? digest(snapshot) : null;
    }

    boolean holdOn(Connection writer, @Nullable String results) throws SQLException {
        writer.releaseSavepoint(writer.setSavepoint()); // waits for the writer
        return versions(node).equals(versions) || digest(writer).equals(results);
    }

    private String digest(Connection connection) throws SQLException {
        MessageDigest digest = Sha256.newDigest();
        for (Query query : queries) {
            try (PreparedStatement statement = connection.prepareStatement(query.sql())) {
                running.use(statement);
                PlainSql.bind(statement, query.parameters().toArray());
                try (ResultSet rows = statement.executeQuery()) {
                    update(digest, rows);
                }
            }
        }
        return HexFormat.of().formatHex(digest.digest());
    }

    private void update(MessageDigest digest, ResultSet rows) throws SQLException {
        int width = rows.getMetaData().getColumnCount();
        while (rows.next()) {
            running.check();
            for (int i = 1; i <= width; i++) {
                Object value = PlainResult.object(rows, i);
                byte[] content = bytesOf(value);
                digest.update(bytesOf((value == null ? "" : value.getClass().getName()) + content.length + ':'));
                digest.update(content);
            }
        }
        digest.update((byte) 0);
    }

    private static byte[] bytesOf(@Nullable Object value) {
        return value instanceof byte[] blob ? blob : String.valueOf(value).getBytes(StandardCharsets.UTF_8);
    }
}
