package dev.corrosion.crdt.replica;

import dev.corrosion.ActorId;
import dev.corrosion.crdt.Change;
import dev.corrosion.crdt.ReplicatedTable;
import dev.corrosion.sql.PlainSql;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

/** Reads all surviving changes of a database. */
public final class AllChanges {

    private AllChanges() {}

    public static List<Change> of(Connection connection, Collection<ReplicatedTable> tables) throws SQLException {
        List<Change> changes = new ArrayList<>();
        String actors = "SELECT actor FROM __corrosion_actor ORDER BY id";
        try (ChangeReader reader = ChangeReader.of(connection, tables)) {
            for (ActorId site : PlainSql.list(connection, actors, row -> ActorId.of(row.getBytes(1)))) {
                for (long version = reader.nextSurviving(site, 0, Long.MAX_VALUE); version != 0; ) {
                    changes.addAll(
                            reader.read(site, version, 0, Integer.MAX_VALUE).changes());
                    version = reader.nextSurviving(site, version + 1, Long.MAX_VALUE);
                }
            }
        }
        return changes;
    }
}
