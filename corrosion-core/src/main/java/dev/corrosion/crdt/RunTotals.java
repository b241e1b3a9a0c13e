package dev.corrosion.crdt;

import dev.corrosion.crdt.Share.Total;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * What the runs of one actor have added to a cell. The last ones are listed, so that the {@link Share}s of two copies of a disk tell which
 * runs they have in common.
 *
 * @param older the total of all runs before the listed ones
 * @param listed the increments of each run, by the ordinal in the name of its share
 */
record RunTotals(Total older, NavigableMap<String, Total> listed) {

    static final RunTotals NONE = new RunTotals(Total.NONE, new TreeMap<>());

    /** Each increment writes the list again. Two copies add up if neither has more runs than this before they meet. */
    private static final int INHERITED_RUNS = 4;

    private static final int FIELDS = 3;

    static RunTotals of(Share share) {
        NavigableMap<String, Total> listed = parse(share.lineage());
        Total older = listed.values().stream().reduce(share.inherited(), Total::minus);
        listed.put(share.ordinal(), share.total().minus(share.inherited()));
        return new RunTotals(older, listed);
    }

    private static NavigableMap<String, Total> parse(String lineage) {
        NavigableMap<String, Total> listed = new TreeMap<>();
        String[] fields = lineage.split(" ", FIELDS * INHERITED_RUNS);
        try {
            for (int i = 0; i + FIELDS <= fields.length; i += FIELDS) {
                listed.put(fields[i], new Total(Long.parseLong(fields[i + 1]), SumBase.number(fields[i + 2])));
            }
        } catch (NumberFormatException e) {
            listed.clear(); // the total of the share still has them
        }
        return listed;
    }

    /** Returns the last runs, for the share that takes them over. */
    String lineage() {
        List<String> runs = new ArrayList<>();
        listed.forEach((ordinal, total) -> runs.add(ordinal + " " + total));
        return String.join(" ", runs.subList(Math.max(0, runs.size() - INHERITED_RUNS), runs.size()));
    }

    Total total() {
        return listed.values().stream().reduce(older, Total::plus);
    }

    /** Returns the runs of both, each as far as either knows it. */
    RunTotals with(RunTotals other) {
        RunTotals later = other.start().compareTo(start()) >= 0 ? other : this;
        NavigableMap<String, Total> both = new TreeMap<>(listed.tailMap(later.start()));
        other.listed
                .tailMap(later.start())
                .forEach((ordinal, total) ->
                        both.merge(ordinal, total, (one, another) -> one.count() > another.count() ? one : another));
        return new RunTotals(later.older, both);
    }

    /** Returns whether the other has no further increments. */
    boolean includes(RunTotals other) {
        for (Map.Entry<String, Total> run : other.listed.tailMap(start()).entrySet()) {
            if (listed.getOrDefault(run.getKey(), Total.NONE).count()
                    < run.getValue().count()) {
                return false;
            }
        }
        return true;
    }

    /** Returns the ordinal below which all runs are taken to be in {@link #older}. */
    private String start() {
        return older.count() == 0 ? "" : listed.firstKey();
    }
}
