package dev.corrosion.node.snapshot;

import static dev.corrosion.node.snapshot.RowTransferRule.DROPPED;
import static dev.corrosion.node.snapshot.RowTransferRule.UNCHANGED;

import dev.corrosion.ActorId;
import dev.corrosion.crdt.Change;
import dev.corrosion.crdt.ChangePage;
import dev.corrosion.crdt.MergeException;
import dev.corrosion.crdt.replica.ChangeReader;
import dev.corrosion.crdt.replica.Replica;
import dev.corrosion.crdt.replica.RowLookup;
import dev.corrosion.crdt.replica.StoredRow;
import dev.corrosion.internal.NodeLog;
import dev.corrosion.ledger.ActorVersions;
import dev.corrosion.ledger.Ledger;
import dev.corrosion.ledger.RangeSet;
import dev.corrosion.ledger.VersionRange;
import dev.corrosion.sql.PlainSql;
import dev.corrosion.store.sqlite.PreparedStatements;
import java.sql.SQLException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Copies the versions that this node has and a peer's snapshot lacks into the snapshot, whoever has written them. Runs
 * inside a transaction of the snapshot.
 *
 * <p>A node that has missed no deletion copies them unchanged. Otherwise {@link RowTransferRule} decides about each
 * row. Rows that the other side may have taken for deleted are recorded again in one new version of this node, and discarded rows go to a
 * {@link LeftOutFile}.
 */
public final class LocalChangesTransfer implements AutoCloseable {

    private static final NodeLog log = new NodeLog(LocalChangesTransfer.class);

    private static final int PAGE_BYTES = 1 << 20;

    /** Rows that need more than a merge. They are listed in the snapshot, since they may not fit into memory. */
    private static final String ROWS = "__corrosion_transfer";

    private static final String SELECT = "SELECT tbl, pk, cl, decision, at_risk FROM " + ROWS;

    private final Replica replica;
    private final Ledger ledger;
    private final TransferSide here;
    private final TransferSide there;
    private final RowTransferRule rule;
    private final RowTransferRule reversed;
    private final LeftOutRows leftOut;
    private final RowLookup mine;
    private final RowLookup theirs;
    private final PreparedStatements statements;

    // The version in which rows are recorded again, once there is one.
    private Instant now = Instant.EPOCH;
    private long recorded;
    private long seq;

    /**
     * @param cl causal length on this node
     * @param decision see {@link RowTransferRule#decide}
     * @param atRisk whether the row is saved if it loses a value
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Row(String table, byte[] pk, long cl, long decision, boolean atRisk) {}

    /**
     * Result of a transfer.
     *
     * @param leftOut rows that were saved in a file instead
     * @param recorded version in which rows were recorded again; 0 if there are none
     */
    public record Result(long leftOut, long recorded) {}

    /** The replica and the ledger are those of the snapshot. */
    LocalChangesTransfer(
            Replica replica,
            Ledger ledger,
            TransferSide here,
            TransferSide there,
            RowTransferRule rule,
            LeftOutRows leftOut) {
        this.replica = replica;
        this.ledger = ledger;
        this.here = here;
        this.there = there;
        this.rule = rule;
        this.reversed = rule.reversed();
        this.leftOut = leftOut;
        this.mine = new RowLookup(here.connection(), here.tables());
        this.theirs = new RowLookup(there.connection(), there.tables());
        this.statements = new PreparedStatements(there.connection());
    }

    /**
     * @param behind whether this node may have missed deletions of the snapshot's cluster
     * @param ahead whether the snapshot may have missed deletions of this node's cluster
     */
    Result run(boolean behind, boolean ahead, Instant now) throws SQLException {
        PlainSql.execute(
                there.connection(),
                "CREATE TABLE " + ROWS + " (tbl, pk, cl, decision, at_risk, PRIMARY KEY (tbl, pk)) WITHOUT ROWID");
        this.now = now;
        if (ahead) {
            decideRowsOfSnapshot();
        }
        transferVersions(behind);
        saveLostRows();
        PlainSql.execute(there.connection(), "DROP TABLE " + ROWS);
        return new Result(leftOut.rows(), recorded);
    }

    /** Removes the rows of the snapshot whose tombstones this node's cluster has collected. */
    private void decideRowsOfSnapshot() throws SQLException {
        try (ChangeReader reader = ChangeReader.of(there.connection(), there.tables())) {
            for (Map.Entry<ActorId, ActorVersions> actor : there.holds().entrySet()) {
                eachVersion(reader, actor.getKey(), actor.getValue().applied(), changes -> {
                    for (List<Change> row : byRow(changes)) {
                        decideRowOfSnapshot(row.get(0));
                    }
                    return true;
                });
            }
        }
    }

    private void decideRowOfSnapshot(Change change) throws SQLException {
        if (change.cl() % 2 == 0 || !reversed.mayBeDeleted(change)) {
            return;
        }
        String table = change.table();
        StoredRow other = theirs.find(table, change.pk());
        long decision = other.lives() ? reversed.decide(table, other, mine.find(table, change.pk())) : UNCHANGED;
        if (decision == DROPPED) {
            replica.merges().forget(there.connection(), table, change.pk(), other.cl());
            if (!other.writers().stream().allMatch(here::holds)) {
                leftOut.add(table, change.pk(), other);
            }
        } else if (decision == other.cl() && decision != UNCHANGED) {
            replica.merges().forget(there.connection(), table, change.pk(), other.cl());
            record(reversed, table, change.pk(), decision, other, StoredRow.NONE);
        }
    }

    private void transferVersions(boolean behind) throws SQLException {
        Ledger.Update update = ledger.update();
        try (ChangeReader reader = ChangeReader.of(here.connection(), here.tables())) {
            reader.nameInserts();
            for (Map.Entry<ActorId, ActorVersions> held : here.holds().entrySet()) {
                ActorId actor = held.getKey();
                if (behind && isForgotten(reader, actor)) {
                    continue;
                }
                RangeSet brought = eachVersion(
                        reader,
                        actor,
                        held.getValue().missingAt(there.of(actor)),
                        changes -> merge(behind ? admissible(changes) : changes));
                if (!actor.equals(replica.own().id())) {
                    brought.ranges().forEach(done -> update.applied(actor, done.first(), done.last()));
                }
            }
        }
        update.store(there.connection());
        update.publish();
    }

    /**
     * Returns whether an actor has no changes left, and the snapshot's cluster may have removed it from its ledgers.
     * The transfer must not add such an actor again (G4).
     */
    private boolean isForgotten(ChangeReader reader, ActorId actor) throws SQLException {
        return there.horizon().mayHaveForgottenActors()
                && !there.holds().containsKey(actor)
                && !here.horizon().versions().containsKey(actor)
                && reader.nextSurviving(actor, 1, here.of(actor).head()) == 0;
    }

    private interface Versions {
        /** Returns whether the changes fit. */
        boolean accept(List<Change> changes) throws SQLException;
    }

    /** Returns the versions without those that do not fit or are incomplete. */
    private static RangeSet eachVersion(ChangeReader reader, ActorId actor, RangeSet all, Versions versions)
            throws SQLException {
        RangeSet brought = all;
        for (VersionRange range : all.ranges()) {
            long version = reader.nextSurviving(actor, range.first(), range.last());
            while (version != 0) {
                long seq = 0;
                ChangePage page;
                do {
                    page = reader.read(actor, version, seq, PAGE_BYTES);
                    List<Change> changes = page.changes();
                    if (!versions.accept(changes) || !page.complete()) {
                        brought = brought.minus(version, version);
                    }
                    seq = changes.isEmpty()
                            ? 0
                            : changes.get(changes.size() - 1).seq() + 1;
                } while (!page.last());
                version = version == range.last() ? 0 : reader.nextSurviving(actor, version + 1, range.last());
            }
        }
        return brought;
    }

    /** Groups consecutive changes of the same row. */
    private static List<List<Change>> byRow(List<Change> changes) {
        List<List<Change>> rows = new ArrayList<>();
        for (int from = 0, to = 0; from < changes.size(); from = to) {
            Change first = changes.get(from);
            while (to < changes.size()
                    && changes.get(to).table().equals(first.table())
                    && Arrays.equals(changes.get(to).pk(), first.pk())) {
                to++;
            }
            rows.add(changes.subList(from, to));
        }
        return rows;
    }

    /**
     * Returns the changes that can be merged unchanged. The decision about a row is made before any of its changes
     * reaches the snapshot.
     */
    private List<Change> admissible(List<Change> changes) throws SQLException {
        List<Change> admissible = new ArrayList<>();
        for (List<Change> run : byRow(changes)) {
            Row known = listed(run.get(0));
            Row row = known == null ? decide(run.get(0).table(), run.get(0).pk()) : known;
            if (row.decision() == UNCHANGED) {
                run.stream().filter(change -> change.cl() == row.cl()).forEach(admissible::add);
            }
        }
        return admissible;
    }

    private Row decide(String table, byte[] pk) throws SQLException {
        StoredRow own = mine.find(table, pk);
        StoredRow other = rule.withoutCollected(table, theirs.find(table, pk));
        long continued = isUnseen(other) ? reversed.continuedLength(table, other, own) : UNCHANGED;
        if (continued != UNCHANGED) {
            record(reversed, table, pk, continued, other, own);
        }
        long decision = continued == UNCHANGED ? rule.decide(table, own, other) : UNCHANGED;
        if (decision > 0) {
            record(rule, table, pk, decision, own, other);
        } else if (decision == UNCHANGED && continued == UNCHANGED && rule.overwritesUnseen(own, other)) {
            leftOut.add(table, pk, other);
        }
        Row row = new Row(
                table, pk, own.cl(), decision, decision == DROPPED || (other.cl() > 0 && decision <= other.cl()));
        list(row);
        return row;
    }

    /** Returns whether a row of the snapshot has a write that this node lacks. */
    private boolean isUnseen(StoredRow row) {
        return Stream.concat(Stream.ofNullable(row.creation()), row.writers().stream())
                .anyMatch(write -> !here.holds(write));
    }

    private boolean merge(List<Change> changes) throws SQLException {
        if (changes.isEmpty()) {
            return true;
        }
        try {
            replica.merges().mergeVersions(there.connection(), here.connection(), changes);
            return true;
        } catch (MergeException e) {
            log.warn("A version does not fit the snapshot of a peer, so its rows are left out: {}", e.toString());
            for (Change change : changes) {
                list(new Row(change.table(), change.pk(), change.cl(), UNCHANGED, true));
            }
            return false;
        }
    }

    /** Records in the new version of this node what a row adds to the one that it meets. */
    private void record(RowTransferRule by, String table, byte[] pk, long cl, StoredRow row, StoredRow stored)
            throws SQLException {
        long version = recorded == 0 ? replica.own().version() + 1 : recorded;
        List<Change> changes = by.record(table, pk, cl, row, stored, version, seq, now);
        if (recorded == 0 && !changes.isEmpty()) {
            recorded = replica.recorder().takeVersion();
        }
        seq += changes.size();
        merge(changes);
    }

    private void saveLostRows() throws SQLException {
        for (Row row = nextAtRisk(null); row != null; row = nextAtRisk(row)) {
            StoredRow own = mine.find(row.table(), row.pk());
            if (rule.isLost(own, theirs.find(row.table(), row.pk()))) {
                leftOut.add(row.table(), row.pk(), own);
            }
        }
    }

    /** The first decision about a row stays. */
    private void list(Row row) throws SQLException {
        statements.update(
                "INSERT INTO " + ROWS + " VALUES (?, ?, ?, ?, ?)"
                        + " ON CONFLICT DO UPDATE SET at_risk = at_risk OR excluded.at_risk",
                row.table(),
                row.pk(),
                row.cl(),
                row.decision(),
                row.atRisk() ? 1L : 0L);
    }

    private @Nullable Row listed(Change change) throws SQLException {
        return first(" WHERE tbl = ? AND pk = ?", change.table(), change.pk());
    }

    /** @param after null for the first row  */
    private @Nullable Row nextAtRisk(@Nullable Row after) throws SQLException {
        return first(
                " WHERE (tbl, pk) > (?, ?) AND at_risk ORDER BY tbl, pk LIMIT 1",
                after == null ? "" : after.table(),
                after == null ? new byte[0] : after.pk());
    }

    private @Nullable Row first(String where, String table, byte[] pk) throws SQLException {
        List<Row> rows = statements.list(
                SELECT + where,
                row -> new Row(row.getString(1), row.getBytes(2), row.getLong(3), row.getLong(4), row.getBoolean(5)),
                table,
                pk);
        return rows.isEmpty() ? null : rows.get(0);
    }

    @Override
    public void close() throws SQLException {
        try (mine;
                theirs) {
            statements.close();
        }
    }
}
