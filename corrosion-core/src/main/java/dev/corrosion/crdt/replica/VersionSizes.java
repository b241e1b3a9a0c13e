package dev.corrosion.crdt.replica;

import dev.corrosion.crdt.Change;
import dev.corrosion.crdt.ChangePage;
import java.sql.SQLException;
import java.util.List;
import java.util.concurrent.ConcurrentNavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;

/**
 * Sizes of the latest own versions that were too large to be pushed. One that still has as many changes when it is
 * fetched has lost none (rule R3), so the receiver need not wait for later versions. Thread-safe.
 */
public final class VersionSizes {

    private static final int MAX_VERSIONS = 4096;

    private final ConcurrentNavigableMap<Long, Long> sizes = new ConcurrentSkipListMap<>();

    VersionSizes() {}

    /**
     * Records the version that has just been written, in place of one with its number that was rolled back.
     *
     * @throws dev.corrosion.WriteException if a row of it is too large
     */
    void written(LocalWrites local, long self, List<TableChanges> tables, ChangePage first, int maxBytes)
            throws SQLException {
        List<Change> changes = first.changes();
        if (first.last() && (changes.size() != 1 || changes.get(0).estimatedBytes() <= maxBytes)) {
            sizes.remove(local.version());
            return;
        }
        for (TableChanges table : tables) {
            table.requireFittingRows(self, local.version());
        }
        long size = local.seqs();
        if (changes.get(changes.size() - 1).seq() >= changes.size()) { // seqs stay unused, as with INSERT OR REPLACE
            long counted = 0;
            for (TableChanges table : tables) {
                counted += table.maxChanges(self, local.version());
            }
            size = Math.min(size, counted);
        }
        sizes.put(local.version(), size);
        if (sizes.size() > MAX_VERSIONS) {
            sizes.pollFirstEntry();
        }
    }

    /** Returns whether an own version was certainly written with just this number of changes. */
    public boolean isIntact(long version, long changes) {
        return sizes.getOrDefault(version, -1L) == changes;
    }
}
