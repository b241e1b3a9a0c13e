package dev.corrosion.benchmarks.store;

import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;

/**
 * Database whose changes can be read and merged.
 *
 * @param <C> type of the changes
 */
abstract class ReplicatedSubject<C> extends Subject {

    ReplicatedSubject(Path file, boolean loadExtensions) throws SQLException {
        super(file, loadExtensions);
    }

    /** Returns the last version that was written to this database. */
    abstract long version() throws SQLException;

    /** Returns the changes of a version of this database that have not been overwritten. */
    abstract List<C> read(long version) throws SQLException;

    /** Merges changes of another database of the same type in one transaction. */
    abstract void merge(List<C> changes) throws SQLException;
}
