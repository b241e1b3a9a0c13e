package dev.corrosion.crdt.compare;

import dev.corrosion.ActorId;
import dev.corrosion.crdt.RowState;
import dev.corrosion.crdt.SiteStamp;
import dev.corrosion.crdt.SumBase;
import dev.corrosion.crdt.replica.ConflictOrder;
import dev.corrosion.ledger.ActorVersions;
import dev.corrosion.ledger.Fingerprint;
import dev.corrosion.ledger.Horizon;
import dev.corrosion.ledger.RangeSet;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Compares two copies of a row: finds the differences, decides whether a version in transit explains them, and computes
 * the row that both nodes should have. Free of SQLite. docs/internals/anti-entropy.md explains the reasons.
 */
public final class RowComparison {

    /** Used instead of a column name for the existence of the row and its records. */
    static final String EXISTENCE = "";

    /**
     * A difference.
     *
     * @param column name of the column, or {@link #EXISTENCE}
     * @param mine fingerprint here
     * @param theirs fingerprint on the peer
     */
    public record Difference(String column, Fingerprint mine, Fingerprint theirs) {}

    private RowComparison() {}

    /** Returns the differences: in the existence or life of the row, or in cells. */
    public static Set<Difference> differences(String table, RowState mine, RowState theirs) {
        RowHash hash = new RowHash(table);
        Fingerprint here = hash.ofExistence(mine);
        Fingerprint there = hash.ofExistence(theirs);
        if (!here.equals(there)) {
            return Set.of(new Difference(EXISTENCE, here, there));
        }
        Set<Difference> differences = new HashSet<>();
        for (int i = 0; i < Math.min(mine.cells().size(), theirs.cells().size()); i++) {
            Fingerprint a = hash.of(mine, mine.cells().get(i));
            Fingerprint b = hash.of(theirs, theirs.cells().get(i));
            if (!a.equals(b)) {
                differences.add(new Difference(mine.cells().get(i).column(), a, b));
            }
        }
        return differences;
    }

    /**
     * Returns the differences that are not explained by a version which only one node has. Records of versions that
     * their own node does not have explain nothing.
     */
    public static Set<Difference> unexplained(Set<Difference> differences, RowView mine, RowView theirs) {
        return differences.stream()
                .filter(difference -> stamps(mine.row(), difference.column()).stream()
                                .noneMatch(stamp -> mine.holds(stamp) && !theirs.holds(stamp))
                        && stamps(theirs.row(), difference.column()).stream()
                                .noneMatch(stamp -> theirs.holds(stamp) && !mine.holds(stamp)))
                .collect(Collectors.toSet());
    }

    /** Returns the differences of cells whose last write on either node was an increment. */
    public static Set<Difference> ofSums(Set<Difference> differences, RowState mine, RowState theirs) {
        return differences.stream()
                .filter(difference -> !difference.column().equals(EXISTENCE)
                        && Stream.of(mine, theirs)
                                .flatMap(row -> stamps(row, difference.column()).stream())
                                .anyMatch(stamp -> SumBase.of(stamp.ts()) != null))
                .collect(Collectors.toSet());
    }

    /**
     * Returns whether both nodes have deleted the row, and collection explains why only one has a tombstone that counts. A node
     * that returns may bring a second deletion of a row whose first tombstone is below the horizon. That deletion loses on a node
     * that has not learned the horizon yet, and is stored by the others.
     */
    public static boolean isDeletedOnBoth(String table, RowState mine, RowState theirs, Horizon horizon) {
        return Stream.of(mine, theirs)
                        .allMatch(row ->
                                !row.present() && !row.lives() && row.regular() && row.cl() <= horizon.floor(table))
                && Stream.of(mine, theirs).anyMatch(row -> row.stamps().isEmpty() || row.isCollected(table, horizon));
    }

    /**
     * Returns whether a version is known to exist that neither node has. It may have overwritten part of a version that
     * both have before one of them received that: then they differ until it arrives.
     */
    public static boolean lackTheSame(Map<ActorId, ActorVersions> mine, Map<ActorId, ActorVersions> theirs) {
        Set<ActorId> actors = new HashSet<>(mine.keySet());
        actors.addAll(theirs.keySet());
        for (ActorId actor : actors) {
            ActorVersions here = mine.getOrDefault(actor, ActorVersions.NONE);
            ActorVersions there = theirs.getOrDefault(actor, ActorVersions.NONE);
            long head = Math.max(here.head(), there.head());
            if (!missing(here, head).intersect(missing(there, head)).isEmpty()) {
                return true;
            }
        }
        return false;
    }

    private static RangeSet missing(ActorVersions versions, long head) {
        return head > versions.head() ? versions.gaps().plus(versions.head() + 1, head) : versions.gaps();
    }

    private static List<SiteStamp> stamps(RowState row, String column) {
        if (column.equals(EXISTENCE)) {
            return row.stamps();
        }
        List<SiteStamp> stamps = new ArrayList<>();
        for (RowState.Cell cell : row.cells()) {
            if (cell.column().equals(column) && cell.stamp() != null) {
                stamps.add(cell.stamp());
            }
        }
        return stamps;
    }

    /**
     * Returns the row that the node {@code mine} should have: the larger of both by the rules of merging, where they
     * decide; a consistent copy wins over an inconsistent one. A row without any record is kept, since no record says
     * that it was deleted. Nothing is taken from versions that this node does not have.
     *
     * @param floor highest causal length of a collected tombstone of the table: a row that is unknown here may have
     *     been deleted up to there, so it is not taken
     */
    public static RowState merged(RowView mine, RowView theirs, long floor) {
        RowState here = mine.row();
        RowState there = theirs.row();
        if (there.cl() == 0 || !theirs.isSound()) {
            return here;
        }
        boolean nothingHere = here.cl() == 0 && !here.present();
        if (nothingHere && there.lives() && there.cl() <= floor) {
            return here;
        }
        if (there.cl() > here.cl()
                || !mine.hasSoundRecord()
                || (here.present() != here.lives() && there.cl() == here.cl())) {
            boolean known = there.stamps().stream().allMatch(stamp -> mine.holds(stamp) && theirs.holds(stamp));
            return known ? taken(here, there) : here;
        }
        if (there.cl() < here.cl()) {
            return here;
        }
        return here.lives() ? mergedCells(mine, theirs) : laterTombstone(here, there);
    }

    private static RowState taken(RowState here, RowState there) {
        if (there.cl() != here.cl() || !there.lives()) {
            return there;
        }
        List<RowState.Cell> cells = new ArrayList<>();
        for (int i = 0; i < there.cells().size(); i++) {
            RowState.Cell cell = there.cells().get(i);
            SiteStamp stamp = cell.stamp() == null ? here.cells().get(i).stamp() : cell.stamp();
            cells.add(new RowState.Cell(cell.column(), stamp, cell.value()));
        }
        SiteStamp sentinel = here.sentinel() == null || !here.regular() ? there.sentinel() : here.sentinel();
        return new RowState(there.key(), there.cl(), true, true, sentinel, cells);
    }

    private static RowState laterTombstone(RowState here, RowState there) {
        return compareOrigins(there.sentinel(), here.sentinel()) > 0 ? there : here;
    }

    private static RowState mergedCells(RowView mine, RowView theirs) {
        RowState here = mine.row();
        List<RowState.Cell> cells = new ArrayList<>();
        for (int i = 0; i < here.cells().size(); i++) {
            RowState.Cell own = here.cells().get(i);
            RowState.Cell other = theirs.row().cells().get(i);
            boolean usable = other.stamp() == null || (theirs.holds(other.stamp()) && mine.holds(other.stamp()));
            boolean unusable = own.stamp() != null && !mine.holds(own.stamp());
            cells.add(usable && (unusable || compare(other, own) > 0) ? other : own);
        }
        return new RowState(here.key(), here.cl(), true, here.regular(), here.sentinel(), cells);
    }

    /** Order of merging, extended to a total order: the version decides if the same actor wrote the same value equally often. */
    private static int compare(RowState.Cell a, RowState.Cell b) {
        int order = ConflictOrder.compare(a, b);
        return order != 0 ? order : compareOrigins(a.stamp(), b.stamp());
    }

    private static int compareOrigins(@Nullable SiteStamp a, @Nullable SiteStamp b) {
        if (a == null || b == null) {
            return Boolean.compare(a != null, b != null);
        }
        return ConflictOrder.RECORDS
                .thenComparingLong(SiteStamp::version)
                .thenComparingLong(SiteStamp::seq)
                .compare(a, b);
    }
}
