package dev.corrosion.protocol;

import dev.corrosion.fuzz.Budget;
import dev.corrosion.ledger.RangeSet;
import dev.corrosion.ledger.VersionRange;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Checks set operations on two lists of version ranges, which may be unsorted and overlap as in messages from peers.
 */
public final class RangeSetFuzz {

    private RangeSetFuzz() {}

    private record Pair(RangeSet a, RangeSet b, List<VersionRange> all) {}

    /** Called by Jazzer, which requires this name. */
    public static void fuzzerTestOneInput(byte[] input) {
        Budget.check(input.length, () -> {
            Pair pair = read(input);
            if (pair != null) {
                check(pair.a, pair.b, pair.all);
            }
        });
    }

    private static @Nullable Pair read(byte[] input) {
        try {
            ByteReader in = new ByteReader(input);
            List<VersionRange> a = Wire.readRanges(in);
            List<VersionRange> b = Wire.readRanges(in);
            in.end();
            List<VersionRange> all = new ArrayList<>(a);
            all.addAll(b);
            return new Pair(RangeSet.of(a), RangeSet.of(b), all);
        } catch (ProtocolException | IllegalArgumentException e) {
            return null;
        }
    }

    private static void check(RangeSet a, RangeSet b, List<VersionRange> all) {
        requireNormalized(a);
        requireNormalized(b);
        RangeSet union = a.plus(b);
        RangeSet both = a.intersect(b);
        RangeSet rest = a.minus(b);
        requireNormalized(union);
        requireNormalized(both);
        requireNormalized(rest);
        require(
                union.equals(RangeSet.of(all)) && union.equals(b.plus(a)),
                "union depends on the order of its operands");
        require(both.equals(b.intersect(a)), "intersection depends on the order of its operands");
        require(rest.intersect(b).isEmpty(), "difference still contains removed versions");
        require(rest.plus(both).equals(a), "difference and intersection do not add up to the set");
        require(rest.size() + both.size() == a.size(), "sizes of difference and intersection do not add up");
        require(a.oldest(a.size()).equals(a), "the oldest size() versions are not the whole set");
        require(decoded(a).equals(a), "set changes when encoded and decoded");
        for (VersionRange range : all) {
            require(union.contains(range.first()) && union.contains(range.last()), "union lacks the end of a range");
        }
    }

    /** Checks that ranges are sorted and neither overlap nor touch. */
    private static void requireNormalized(RangeSet set) {
        long before = -1;
        for (VersionRange range : set.ranges()) {
            require(range.first() > before + 1 && range.last() >= range.first(), "not sorted: " + set);
            before = range.last();
        }
    }

    private static RangeSet decoded(RangeSet set) {
        ByteWriter out = new ByteWriter(16);
        Wire.writeRanges(out, set.ranges());
        return RangeSet.of(Wire.readRanges(new ByteReader(out.toBytes())));
    }

    private static void require(boolean condition, String message) {
        if (!condition) {
            throw new AssertionError(message);
        }
    }
}
