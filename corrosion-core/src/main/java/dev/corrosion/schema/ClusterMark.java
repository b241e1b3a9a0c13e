package dev.corrosion.schema;

import dev.corrosion.sql.PlainSql;
import java.sql.Connection;
import java.sql.SQLException;

/** Tells the database of a node that has had or expected peers from that of a node that has always run alone. */
public final class ClusterMark {

    /** Name of the entry in {@code __corrosion_meta} that exists once the node has been configured with peers. */
    private static final String CLUSTERED = "clustered";

    private static final String IS_CLUSTERED = "EXISTS (SELECT 1 FROM __corrosion_meta WHERE name = '" + CLUSTERED
            + "') OR (SELECT count(*) FROM __corrosion_actor) > 1";

    private static final String HAS_MEMBERS = "(SELECT count(*) FROM __corrosion_member) > 1";

    private ClusterMark() {}

    /** Records that this node is part of a cluster, or is meant to be. */
    public static void markClustered(Connection connection) throws SQLException {
        PlainSql.update(
                connection,
                "INSERT INTO __corrosion_meta (name, value) VALUES (?, 1) ON CONFLICT DO NOTHING",
                CLUSTERED);
    }

    /** Returns whether the node of this database, which may be empty, has had or expected peers. */
    public static boolean isClustered(Connection connection) throws SQLException {
        String exists = "count(*) FROM sqlite_schema WHERE name = ";
        return (holds(connection, exists + "'__corrosion_meta'") && holds(connection, IS_CLUSTERED))
                || (holds(connection, exists + "'__corrosion_member'") && holds(connection, HAS_MEMBERS));
    }

    private static boolean holds(Connection connection, String condition) throws SQLException {
        return PlainSql.number(connection, "SELECT " + condition) != 0;
    }
}
