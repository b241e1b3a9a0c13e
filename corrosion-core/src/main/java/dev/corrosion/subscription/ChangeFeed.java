package dev.corrosion.subscription;

import dev.corrosion.crdt.TouchedRow;
import dev.corrosion.query.rows.Cause;
import dev.corrosion.query.rows.ChangedRows;
import dev.corrosion.query.rows.WrittenRow;
import dev.corrosion.sql.SqlNames;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Commits on their way from the writer to the queries. Thread-safe. */
final class ChangeFeed {

    /** Commits that may wait; beyond, "any row of these tables" is recorded. */
    static final int MAX_WAITING = 10_000;

    /** The same for their size. */
    private static final int MAX_BYTES = 16 << 20;

    private final LongSupplier clock;

    /** Guarded by this, like the fields below. */
    private List<Commit> waiting = new ArrayList<>();

    private long bytes;

    /** Also counts the commits that were replaced by their tables. */
    private Backlog untaken = Backlog.NONE;

    /** The batch that is being routed. */
    private Backlog taken = Backlog.NONE;

    /** @param clock monotonic nanoseconds */
    ChangeFeed(LongSupplier clock) {
        this.clock = clock;
    }

    /** Records a commit. Called in the order of the commits, on the writer thread, as part of the commit. */
    synchronized void committed(Commit commit) {
        untaken = new Backlog(untaken.commits() + 1, untaken.commits() == 0 ? clock.getAsLong() : untaken.since());
        add(commit);
    }

    private void add(Commit commit) {
        if (waiting.size() == MAX_WAITING || bytes > MAX_BYTES) {
            Set<String> tables = removeAll().tables();
            waiting.add(Commit.whole(tables, null));
        }
        waiting.add(commit);
        bytes += commit.bytes();
    }

    /** Returns the commits that have not been routed. */
    synchronized Backlog backlog() {
        return taken.plus(untaken);
    }

    /** Takes everything committed since the last call. {@link #routed} or {@link #putBack} must follow. */
    synchronized Batch take() {
        Batch batch = removeAll();
        taken = untaken;
        untaken = Backlog.NONE;
        return batch;
    }

    private Batch removeAll() {
        Batch batch = new Batch(waiting, untaken);
        waiting = new ArrayList<>();
        bytes = 0;
        return batch;
    }

    synchronized void routed() {
        taken = Backlog.NONE;
    }

    /** Puts these commits in place of the batch that was taken, before everything that waits. */
    synchronized void putBack(List<Commit> commits) {
        List<Commit> later = removeAll().commits();
        commits.forEach(this::add);
        later.forEach(this::add);
        untaken = backlog();
        taken = Backlog.NONE;
    }

    /** Consecutive commits. */
    record Batch(List<Commit> commits, Backlog backlog) {

        /** Returns the changed rows of the wanted tables. */
        ChangedRows changed(TableReadCounts wanted) {
            ChangedRows.Builder changed = new ChangedRows.Builder();
            for (Commit commit : commits) {
                for (TouchedRow row : commit.rows) {
                    String table = SqlNames.lower(row.table().name());
                    if (!wanted.read(table)) {
                        continue;
                    }
                    if (row.kind() == TouchedRow.Kind.UPDATED) {
                        changed.updated(table, row.key(), row.columns(), cause(row));
                    } else {
                        changed.row(table, row.key(), cause(row));
                    }
                }
                commit.whole.forEach((table, cause) -> {
                    if (wanted.read(SqlNames.lower(table))) {
                        changed.all(table, cause);
                    }
                });
            }
            return changed.build();
        }

        /** Returns the rows of the wanted tables that are known individually, in order. */
        List<WrittenRow> rows(Predicate<String> wanted) {
            List<WrittenRow> rows = new ArrayList<>();
            for (Commit commit : commits) {
                for (int i = 0; i < commit.rows.size(); i++) {
                    TouchedRow row = commit.rows.get(i);
                    if (wanted.test(SqlNames.lower(row.table().name()))) {
                        rows.add(
                                written(row, row.kind() == TouchedRow.Kind.INSERTED ? Map.of() : commit.former.get(i)));
                    }
                }
            }
            return rows;
        }

        /** Returns all tables that may have changed. */
        Set<String> tables() {
            Set<String> all = new TreeSet<>();
            commits.forEach(commit -> all.addAll(commit.tables()));
            return all;
        }
    }

    private static Cause cause(TouchedRow row) {
        return new Cause(row.actor(), row.version());
    }

    private static WrittenRow written(TouchedRow row, @Nullable Map<String, @Nullable Object> former) {
        Map<String, @Nullable Object> values = new HashMap<>();
        row.values().forEach((column, value) -> values.put(SqlNames.lower(column), value));
        for (int i = 0; i < row.key().size(); i++) {
            values.put(SqlNames.lower(row.table().key().get(i)), row.key().get(i));
        }
        Set<String> columns = null;
        if (row.kind() == TouchedRow.Kind.UPDATED) {
            columns = new HashSet<>();
            for (String column : row.columns()) {
                columns.add(SqlNames.lower(column));
            }
        }
        boolean gone = row.kind() == TouchedRow.Kind.GONE;
        return new WrittenRow(SqlNames.lower(row.table().name()), row.key(), columns, values, former, gone, cause(row));
    }
}
