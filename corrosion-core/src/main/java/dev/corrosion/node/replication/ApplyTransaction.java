package dev.corrosion.node.replication;

import dev.corrosion.ActorId;
import dev.corrosion.Timing;
import dev.corrosion.crdt.Change;
import dev.corrosion.crdt.Conflict;
import dev.corrosion.crdt.MergeException;
import dev.corrosion.crdt.SumBase;
import dev.corrosion.crdt.TouchedRow;
import dev.corrosion.crdt.replica.CollectedTombstones;
import dev.corrosion.crdt.replica.IncompleteRow;
import dev.corrosion.crdt.replica.IncompleteRows;
import dev.corrosion.crdt.replica.IncompleteRows.Evidence;
import dev.corrosion.crdt.replica.Merges;
import dev.corrosion.crdt.replica.ReplacedRow;
import dev.corrosion.crdt.replica.SetMerge;
import dev.corrosion.crdt.replica.SetMergeException;
import dev.corrosion.internal.NodeLog;
import dev.corrosion.ledger.ActorVersions;
import dev.corrosion.ledger.Ledger;
import dev.corrosion.ledger.PartialVersions;
import dev.corrosion.ledger.RangeSet;
import dev.corrosion.ledger.VersionRange;
import dev.corrosion.protocol.Wire;
import dev.corrosion.protocol.broadcast.Changes;
import dev.corrosion.protocol.broadcast.VersionId;
import dev.corrosion.protocol.broadcast.VersionPart;
import dev.corrosion.query.rows.Cause;
import dev.corrosion.sql.SqlConsumer;
import dev.corrosion.store.sqlite.PreparedStatements;
import dev.corrosion.subscription.Commit;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.event.Level;

/** One SQLite transaction that merges remote versions and enters them into the ledger. On the writer thread. */
final class ApplyTransaction implements HoldBackQueue.Target {

    private static final NodeLog log = new NodeLog(ApplyTransaction.class);

    /** Commit time of a version in milliseconds since 1970, by the clock of its author. */
    record Authored(long millis, Timing path) {}

    private interface Step {
        void run() throws SQLException;
    }

    final Ledger.Update update;
    final IncompleteRows incomplete;
    final Commit commit = new Commit();
    final Map<ActorId, List<VersionRange>> applied = new LinkedHashMap<>();

    final Map<VersionId, MergeException> rejected = new LinkedHashMap<>();
    final List<Authored> authored = new ArrayList<>();
    final List<ReplacedRow> replaced = new ArrayList<>();
    final Map<Conflict, Long> conflicts = new LinkedHashMap<>();
    long versions;
    long outOfOrder;
    long changes;

    private final Connection connection;
    private final Merges merges;
    private final CollectedTombstones collected;
    private final PreparedStatements statements;
    private final Ledger ledger;
    private final RejectedVersions rejections;

    private final boolean savepoints;
    private boolean usesSets;

    /** A version whose merge in sets must find out whether inserts are missing. */
    private @Nullable PendingVersion unchecked;

    /** @param savepoints whether an invalid version is left out; otherwise it fails the transaction */
    ApplyTransaction(
            Connection connection,
            Merges merges,
            PreparedStatements statements,
            Ledger ledger,
            RejectedVersions rejections,
            boolean savepoints)
            throws SQLException {
        this.connection = connection;
        this.merges = merges;
        this.statements = statements;
        this.ledger = ledger;
        this.update = ledger.update();
        this.incomplete = merges.incompleteRows(connection);
        this.collected = merges.collectedTombstones(connection);
        this.rejections = rejections;
        this.savepoints = savepoints;
    }

    /** Lets large versions be merged in sets. The transaction may then fail with a {@link SetMergeException}. */
    void useSets() {
        usesSets = true;
    }

    private boolean suitsSets(PendingVersion version) {
        VersionPart part = version.part;
        return usesSets
                && !version.triedSets
                && !version.lackedInsert
                && part != null
                && (!part.isWhole() || part.changes().size() >= SetMerge.MIN_ROWS);
    }

    @Override
    public ActorVersions applied(ActorId actor) {
        return update.of(actor);
    }

    @Override
    public RangeSet rejected(ActorId actor) {
        return rejections.of(actor);
    }

    @Override
    public boolean lacksInsert(PendingVersion version) throws SQLException {
        if (suitsSets(version)) {
            // Inserts are rarely missing, and a search for them would take half as long as the merge.
            unchecked = version;
            return false;
        }
        VersionPart part = version.part;
        if (part == null || part.isWhole()) {
            return part != null && incomplete.lacksInsert(part.changes(), version.evidence());
        }
        if (!version.lackedInsert) {
            forEachPart(
                    part,
                    stored -> version.lackedInsert |= incomplete.lacksInsert(stored.changes(), version.evidence()));
        }
        return version.lackedInsert;
    }

    private void forEachPart(VersionPart last, SqlConsumer<VersionPart> consumer) throws SQLException {
        if (last.isWhole()) {
            consumer.accept(last);
            return;
        }
        PartialVersions.read(connection, last.actor(), last.version(), bytes -> {
            for (VersionPart stored : ((Changes) Wire.decode(bytes)).parts()) {
                consumer.accept(stored);
            }
        });
    }

    @Override
    public void apply(PendingVersion version, Evidence evidence, boolean inOrder) throws SQLException {
        VersionPart part = version.part;

        if (part != null) {
            // With savepoints, a version on which the evidence rests may turn out to be invalid.
            if (update.of(version.actor).contains(part.version())
                    || !merge(version, part, savepoints ? version.evidence() : evidence)) {
                return;
            }
            versions++;
            outOfOrder += inOrder ? 0 : 1;
            authored(version.received, part);
        }
        if (mayHaveParts(version)) {
            PartialVersions.remove(connection, version.actor, version.range.first(), version.range.last());
        }
        update.applied(version.actor, version.range.first(), version.range.last());
        applied.computeIfAbsent(version.actor, actor -> new ArrayList<>()).add(version.range);
    }

    private boolean mayHaveParts(PendingVersion version) throws SQLException {
        return (version.received.fetched()
                        || version.range.first() <= ledger.of(version.actor).head())
                && PartialVersions.exist(statements);
    }

    /** Returns whether the version is valid. */
    private boolean merge(PendingVersion version, VersionPart part, Evidence evidence) throws SQLException {
        if (!part.isWhole() && !PartialVersions.isWhole(connection, part.actor(), part.version())) {
            return false; // another copy of it was rejected
        }
        if (suitsSets(version)) {
            mergeInSets(version, part, evidence);
            return true;
        }
        MergeException failure = attempt(() -> forEachPart(part, each -> mergePart(each, evidence)));
        if (failure != null) {
            // Its parts go, since the next request may find the offending cell overwritten.
            PartialVersions.remove(connection, part.actor(), part.version(), part.version());
            rejected.put(new VersionId(part.actor(), part.version()), failure);
        }
        return failure == null;
    }

    private void mergeInSets(PendingVersion version, VersionPart last, Evidence evidence) throws SQLException {
        version.triedSets = true;
        SetMerge.Target target = new SetMerge.Target() {
            @Override
            public void merge(List<Change> some) throws SQLException {
                if (version == unchecked && incomplete.lacksInsert(some, version.evidence())) {
                    throw new SetMergeException("an insert is missing");
                }
                mergeChanges(incomplete.admit(collected.remove(some), evidence));
            }

            @Override
            public int maxTouchedRows() {
                return Commit.MAX_ROWS;
            }

            @Override
            public void touched(TouchedRow row) {
                commit.add(row);
            }

            @Override
            public void touchedMany(String table) {
                commit.addWhole(table, new Cause(last.actor(), last.version()));
            }
        };
        SetMerge merge = merges.inSets(incomplete, target, SetMerge.MIN_ROWS);
        forEachPart(last, part -> {
            merge.add(part.changes(), part.isWhole());
            changes += part.changes().size();
        });
        merge.add(List.of(), true);
    }

    private void mergePart(VersionPart part, Evidence evidence) throws SQLException {
        mergeChanges(incomplete.admit(collected.remove(part.changes()), evidence));
        changes += part.changes().size();
    }

    private void mergeChanges(List<Change> admitted) throws SQLException {
        replaced.addAll(merges.replacedBy(connection, admitted));
        merges.applyWithoutSums(connection, admitted, conflict -> conflicts.merge(conflict, 1L, Long::sum))
                .rows()
                .forEach(commit::add);
    }

    /** Ends the merges. A cell is added up once, however many of its increments have arrived. */
    void finish() throws SQLException {
        merges.applySums().forEach(commit::add);
    }

    /** Merges the incomplete rows that have turned out to be whole. */
    void release(ApplyEvent.RowsChecked checked) throws SQLException {
        for (int i = 0; i < checked.rows().size(); i++) {
            IncompleteRow row = checked.rows().get(i);
            boolean confirmed = checked.whole().get(i);
            MergeException failure = attempt(() -> mergeChanges(incomplete.release(row, confirmed)));
            if (failure != null) {
                log.debug("A row stays incomplete: {}", failure.toString());
            }
        }
    }

    /** Returns why the step was undone, or null. */
    private @Nullable MergeException attempt(Step step) throws SQLException {
        if (!savepoints) {
            step.run();
            return null;
        }
        MergeException failure = null;
        int rows = commit.size();
        Map<Conflict, Long> counted = new LinkedHashMap<>(conflicts);
        statements.get("SAVEPOINT __corrosion_version").execute();
        try {
            step.run();
        } catch (MergeException e) {
            statements.get("ROLLBACK TO __corrosion_version").execute();
            merges.mergeUndone();
            commit.truncate(rows);
            conflicts.clear();
            conflicts.putAll(counted);
            failure = e;
        }
        statements.get("RELEASE __corrosion_version").execute();
        return failure;
    }

    /** Reads the commit time. It is a number if the author is such a node, and any text otherwise. */
    private void authored(ReceivedVersions received, VersionPart part) {
        if (!part.changes().isEmpty()) {
            String at = part.changes().get(0).ts();
            try {
                Timing path = received.fetched() ? Timing.REPLICATION_FETCHED : Timing.REPLICATION_PUSHED;
                authored.add(new Authored(Long.parseLong(SumBase.removeFrom(at)), path));
            } catch (NumberFormatException e) {
                log.log(Level.TRACE, "A version has no commit time: {}", at);
            }
        }
    }
}
