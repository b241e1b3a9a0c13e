package dev.corrosion.crdt.replica;

import dev.corrosion.ActorId;
import dev.corrosion.crdt.Change;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;

/**
 * Implements rule A2 in the reference model: keeps changes of unknown tables and columns, of each cell only the winning
 * one.
 */
final class ModelParkedChanges {

    /** Changes by record, so that rows and their columns are in the order of their bytes. */
    private final Map<String, Change> kept = new TreeMap<>();

    boolean keep(Change change) {
        if (kept.values().stream().anyMatch(other -> supersedes(other, change))) {
            return false;
        }
        Change current = kept.get(Vectors.recordId(change));
        if (current != null && !wins(change, current)) {
            return false;
        }
        kept.put(Vectors.recordId(change), change);
        kept.values().removeIf(other -> supersedes(change, other));
        return true;
    }

    private static boolean supersedes(Change sentinel, Change other) {
        return sentinel.isSentinel() && row(sentinel).equals(row(other)) && sentinel.cl() > other.cl();
    }

    private static String row(Change change) {
        return change.table() + " " + HexFormat.of().formatHex(change.pk());
    }

    private static boolean wins(Change a, Change b) {
        if (a.cl() != b.cl()) {
            return a.cl() > b.cl();
        }
        if (a.colVersion() != b.colVersion()) {
            return a.colVersion() > b.colVersion();
        }
        int order = ReferenceModel.compare(a.val(), b.val());
        return order > 0
                || (order == 0
                        && Arrays.compareUnsigned(a.site().bytes(), b.site().bytes()) > 0);
    }

    /** Removes and returns the changes of a table that are known now. */
    List<Change> take(String table, Predicate<Change> isKnown) {
        List<Change> taken = new ArrayList<>(kept.values().stream()
                .filter(change -> change.table().equals(table) && isKnown.test(change))
                .toList());
        taken.forEach(change -> kept.remove(Vectors.recordId(change)));
        return taken;
    }

    /** Returns the changes for other nodes, without those whose causal length is below that of the row here. */
    List<Change> relayed(ToLongFunction<Change> causalLength) {
        return kept.values().stream()
                .filter(change -> causalLength.applyAsLong(change) <= change.cl())
                .toList();
    }

    void renumber(ActorId site, long version, Map<Long, Long> seqs) {
        kept.replaceAll((record, c) -> c.site().equals(site) && c.dbVersion() == version
                ? new Change(
                        c.table(),
                        c.pk(),
                        c.cid(),
                        c.val(),
                        c.colVersion(),
                        version,
                        site,
                        c.cl(),
                        seqs.getOrDefault(c.seq(), c.seq()),
                        c.ts())
                : c);
    }

    Map<String, Change> snapshot() {
        return new TreeMap<>(kept);
    }

    void restore(Map<String, Change> snapshot) {
        kept.clear();
        kept.putAll(snapshot);
    }
}
