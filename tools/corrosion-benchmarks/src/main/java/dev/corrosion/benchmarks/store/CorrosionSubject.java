package dev.corrosion.benchmarks.store;

import dev.corrosion.ActorId;
import dev.corrosion.crdt.Change;
import dev.corrosion.crdt.ChangePage;
import dev.corrosion.crdt.replica.ChangeReader;
import dev.corrosion.crdt.replica.Replica;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

/** Database with a table replicated by Corrosion. Makes the same calls as a node on its writer thread. */
final class CorrosionSubject extends ReplicatedSubject<Change> {

    /** Maximum size of the changes that are read at once. */
    private static final int PAGE_BYTES = 256 * 1024;

    private final Replica replica = new Replica(() -> new ActorId(UUID.randomUUID()));

    CorrosionSubject(Path file) throws SQLException {
        super(file, false);
        execute("PRAGMA secure_delete = FAST");
        replica.configure(connection());
    }

    @Override
    void createTable() throws SQLException {
        begin();
        execute(CREATE_TABLE);
        replica.schema().adopt(connection(), "services");
        commit();
    }

    @Override
    void begin() throws SQLException {
        super.begin();
        replica.recorder().begin(timestamp());
    }

    @Override
    void commit() throws SQLException {
        replica.recorder().finish();
        super.commit();
        replica.committed();
    }

    @Override
    long version() {
        return replica.own().version();
    }

    @Override
    List<Change> read(long version) throws SQLException {
        List<Change> changes = new ArrayList<>();
        ChangePage page;
        long from = 0;
        try (ChangeReader reader = ChangeReader.of(connection(), replica.tables())) {
            do {
                page = reader.read(replica.own().id(), version, from, PAGE_BYTES);
                changes.addAll(page.changes());
                from = changes.isEmpty() ? 0 : changes.get(changes.size() - 1).seq() + 1;
            } while (!page.last());
        }
        return changes;
    }

    @Override
    void merge(List<Change> changes) throws SQLException {
        super.begin();
        replica.merges().merge(connection(), changes);
        super.commit();
        replica.committed();
    }
}
