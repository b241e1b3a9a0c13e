package dev.corrosion.crdt.replica;

import dev.corrosion.crdt.RowState.Cell;
import dev.corrosion.crdt.SiteStamp;
import dev.corrosion.crdt.SumBase;
import dev.corrosion.crdt.ValueOrder;
import java.time.Duration;
import java.util.Comparator;
import org.jspecify.annotations.Nullable;

/** Decides between two writes of a cell in the same life of its row (M1 to M4). The larger write wins. */
public final class ConflictOrder {

    /** Orders the records of equal writes, so that all nodes keep the same one (D8). One that was recorded again replaces its original (G5). */
    public static final Comparator<SiteStamp> RECORDS = Comparator.<SiteStamp>comparingInt(
                    stamp -> RowHistory.repetitions(stamp.ts()))
            .thenComparing(SiteStamp::site);

    private static final Comparator<@Nullable SumBase> BASES = Comparator.nullsFirst(Comparator.naturalOrder());

    /** A smaller timestamp is of a clock that was never set, as in the rows of L20 and in the conformance test. */
    private static final long FIRST_TIME = Duration.ofDays(1).toMillis();

    private ConflictOrder() {}

    /** Compares two writes without their {@link #RECORDS}. Between writes that are equal so far, either leaves the same row. */
    public static int compare(Cell cell, Cell other) {
        SiteStamp stamp = cell.stamp();
        SiteStamp otherStamp = other.stamp();
        int order = stamp == null || otherStamp == null
                ? Boolean.compare(stamp != null, otherStamp != null)
                : compare(stamp, otherStamp);
        return order != 0 ? order : ValueOrder.compare(cell.value(), other.value());
    }

    /** An incremented cell ranks by its base first, so that no number of increments overtakes a later assignment (N3). */
    private static int compare(SiteStamp stamp, SiteStamp other) {
        SumBase base = SumBase.of(stamp.ts());
        SumBase otherBase = SumBase.of(other.ts());
        int order = Long.compare(
                base == null ? stamp.colVersion() : base.colVersion(),
                otherBase == null ? other.colVersion() : otherBase.colVersion());
        order = order != 0 ? order : BASES.compare(base, otherBase);
        order = order != 0 ? order : Long.compare(stamp.colVersion(), other.colVersion());
        return order == 0 && stamp.colVersion() == 1 ? compareInserts(stamp, other) : order;
    }

    /** All cells of an insert have one time and one actor, so it wins or loses as a whole (W6). Without times, the values decide. */
    private static int compareInserts(SiteStamp stamp, SiteStamp other) {
        long time = timeOf(stamp);
        int order = Long.compare(time, timeOf(other));
        return order != 0 || time == 0 ? order : stamp.site().compareTo(other.site());
    }

    private static long timeOf(SiteStamp stamp) {
        long millis = RowHistory.millis(stamp.ts());
        return millis < FIRST_TIME ? 0 : millis;
    }

    /** Returns whether a cell changes the value or the rank of another. */
    public static boolean beats(Cell cell, @Nullable Cell other) {
        return other == null || compare(cell, other) > 0;
    }

    static boolean beats(SiteStamp stamp, @Nullable Object value, SiteStamp otherStamp, @Nullable Object other) {
        return beats(compare(stamp, otherStamp), stamp, value, otherStamp, other);
    }

    /** Returns what a release decides that knows neither N3 nor W6. */
    static boolean beatsByVersion(
            SiteStamp stamp, @Nullable Object value, SiteStamp otherStamp, @Nullable Object other) {
        return beats(Long.compare(stamp.colVersion(), otherStamp.colVersion()), stamp, value, otherStamp, other);
    }

    private static boolean beats(
            int rank, SiteStamp stamp, @Nullable Object value, SiteStamp otherStamp, @Nullable Object other) {
        int order = rank != 0 ? rank : ValueOrder.compare(value, other);
        return order > 0 || (order == 0 && RECORDS.compare(stamp, otherStamp) > 0);
    }
}
