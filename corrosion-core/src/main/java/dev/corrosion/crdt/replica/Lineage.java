package dev.corrosion.crdt.replica;

import dev.corrosion.ActorId;
import dev.corrosion.ledger.ActorVersions;
import dev.corrosion.ledger.Horizon;
import dev.corrosion.ledger.Ledger;
import dev.corrosion.sql.PlainSql;
import dev.corrosion.store.sqlite.PreparedStatements;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The history that a database contains, which shows whether it descends from a backup. It is read from what all releases store, and
 * needs no ID of the cluster: a cluster that begins empty has the old settings, and a restored one has new nodes.
 *
 * @param nodes the node that the database belongs to, and others of its cluster
 */
public record Lineage(Map<ActorId, ActorVersions> versions, Horizon horizon, Set<ActorId> nodes) {

    /** How a database relates to an earlier one, from the strongest evidence of descent to the weakest. */
    public enum Descent {
        /** It has all versions of the earlier one. */
        PROVEN,
        /** It has versions of the earlier one, and lacks only actors that it has had the time to forget (G4). */
        UNLESS_DIVERGED,
        /** It has some versions of the earlier one, and has never had others. */
        DIVERGED,
        UNRELATED
    }

    /** A version of which a record is left, and the time of its transaction. */
    public record Write(long version, long millis) {}

    /** Reads the lineage of a database that remembers these members. */
    public static Lineage read(Connection connection, Set<ActorId> members) throws SQLException {
        ActorId self = Identity.current(connection);
        if (self == null) {
            throw new SQLException("the database has no identity");
        }
        Set<ActorId> nodes = new HashSet<>(members);
        nodes.add(self);
        // A restored database lists the node that it belonged to, even if that has written nothing.
        String silent = "SELECT actor FROM __corrosion_heads WHERE head = 0";
        nodes.addAll(PlainSql.list(connection, silent, row -> ActorId.of(row.getBytes(1))));
        Ledger ledger = Ledger.load(connection, self, Identity.lastVersion(connection));
        try (PreparedStatements statements = new PreparedStatements(connection)) {
            return new Lineage(ledger.snapshot(), Tombstones.horizon(statements), nodes);
        }
    }

    public Descent from(Lineage earlier) {
        if (earlier.versions.isEmpty()) {
            boolean knowsItsNodes =
                    earlier.nodes.stream().anyMatch(id -> nodes.contains(id) || versions.containsKey(id));
            return knowsItsNodes ? Descent.PROVEN : Descent.UNRELATED;
        }
        if (earlier.versions.keySet().stream().noneMatch(versions::containsKey)) {
            return Descent.UNRELATED;
        }
        // The earlier database itself had found that nothing was left of these.
        Set<ActorId> gone = horizon.expired(earlier.horizon).gone();
        Descent descent = Descent.PROVEN;
        for (Map.Entry<ActorId, ActorVersions> theirs : earlier.versions.entrySet()) {
            ActorVersions ours = versions.get(theirs.getKey());
            if (gone.contains(theirs.getKey())
                    || theirs.getValue()
                            .missingAt(ours == null ? ActorVersions.NONE : ours)
                            .isEmpty()) {
                continue;
            }
            if (ours != null || !horizon.mayHaveForgottenActorsSince(earlier.horizon)) {
                return Descent.DIVERGED;
            }
            descent = Descent.UNLESS_DIVERGED;
        }
        return descent;
    }

    /** Returns the last write of each of these actors up to a version. An actor without a record is left out. */
    public static Map<ActorId, Write> lastWrites(Connection connection, Map<ActorId, Long> upTo) throws SQLException {
        List<Long> tables = PlainSql.list(connection, "SELECT id FROM __corrosion_table", row -> row.getLong(1));
        Map<ActorId, Write> last = new HashMap<>();
        try (PreparedStatements statements = new PreparedStatements(connection)) {
            for (String clock : ClockTables.names(tables)) {
                String select = "SELECT version, CAST(ts AS INTEGER) FROM " + clock
                        + " WHERE actor = (SELECT id FROM __corrosion_actor WHERE actor = ?) AND version <= ?"
                        + " ORDER BY version DESC LIMIT 1";
                for (Map.Entry<ActorId, Long> limit : upTo.entrySet()) {
                    try (ResultSet row = statements.query(select, limit.getKey().bytes(), limit.getValue())) {
                        if (row.next()) {
                            Write found = new Write(row.getLong(1), row.getLong(2));
                            last.merge(limit.getKey(), found, (a, b) -> a.version() >= b.version() ? a : b);
                        }
                    }
                }
            }
        }
        return last;
    }
}
