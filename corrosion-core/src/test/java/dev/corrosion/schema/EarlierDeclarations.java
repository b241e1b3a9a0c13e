package dev.corrosion.schema;

import dev.corrosion.CorrosionOptions.SchemaSource;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Instant;
import java.util.List;

/** Gives a cluster a contradiction that no start would be allowed to begin, as a partition or an earlier release can. */
public final class EarlierDeclarations {

    private EarlierDeclarations() {}

    /** Lets the database of a stopped node know a schema as admitted. */
    public static void add(Path database, String application, String schema) {
        try (Connection connection = DriverManager.getConnection("jdbc:sqlite:" + database)) {
            ClusterTables known = ClusterTables.read(connection);
            long latest = known.all().get(known.all().size() - 1).since();
            known.plus(new ProposedSchema(
                                    List.of(new SchemaSource("earlier", schema)),
                                    application,
                                    Instant.ofEpochMilli(latest + 1))
                            .declarations)
                    .write(connection);
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }
}
