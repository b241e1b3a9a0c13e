package dev.corrosion.node.verify;

import dev.corrosion.crdt.RowKey;
import dev.corrosion.protocol.sync.TableScope;
import dev.corrosion.protocol.sync.VerifyFound;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Progress of the verification of one table. For one thread at a time. */
final class TableProgress {

    /** Diverged keys that are remembered. */
    private static final int MAX_KEYS = 16;

    private final String name;
    private final List<RowKey> keys = new ArrayList<>();
    private @Nullable List<String> columns;
    private boolean skipped;
    private String note = "";
    private long rows;
    private long diverged;
    private long repaired;
    private long undecided;
    private boolean stopped;

    TableProgress(String name) {
        this.name = name;
    }

    String name() {
        return name;
    }

    /** Returns the columns that both nodes have; null for all. */
    @Nullable List<String> columns() {
        return columns;
    }

    boolean isSkipped() {
        return skipped;
    }

    void skip(String why) {
        skipped = true;
        note = "not compared: " + why;
    }

    /**
     * Restricts the comparison to columns that both nodes have with the same declaration.
     *
     * @param asked scope of the request
     * @return whether to ask again
     */
    boolean narrow(TableScope asked, long key, Map<String, Long> mine, VerifyFound.OtherSchema theirs) {
        if (columns != null) {
            if (asked.columns() != null) {
                skip("its columns have changed meanwhile");
            }
            return !skipped;
        }
        if (key != theirs.key()) {
            skip("the key is declared differently on the other node");
            return false;
        }
        TreeSet<String> differing = new TreeSet<>(mine.keySet());
        differing.addAll(theirs.columns().keySet());
        List<String> common = mine.entrySet().stream()
                .filter(column -> column.getValue().equals(theirs.columns().get(column.getKey())))
                .map(Map.Entry::getKey)
                .toList();
        common.forEach(differing::remove);
        columns = common;
        note = "compared without the columns that only one of the nodes has, or that differ in their declaration: "
                + differing;
        return true;
    }

    /** Stops because too many rows differ. */
    void stopped() {
        stopped = true;
    }

    void compared(long more) {
        rows += more;
    }

    void diverged(List<RowKey> more, long repairedOfThem) {
        diverged += more.size();
        repaired += repairedOfThem;
        more.stream().limit(MAX_KEYS - keys.size()).forEach(keys::add);
    }

    /** Returns some of the diverged rows. */
    List<RowKey> keys() {
        return keys;
    }

    void undecided(long more) {
        undecided += more;
    }

    long rows() {
        return rows;
    }

    long diverged() {
        return diverged;
    }

    long repaired() {
        return repaired;
    }

    /** Returns the restrictions of the comparison, as text. */
    String note() {
        List<String> notes = new ArrayList<>();
        if (!note.isEmpty()) {
            notes.add(note);
        }
        if (stopped) {
            notes.add("not compared completely, because too many rows differ: the next verification continues");
        }
        if (undecided > 0) {
            notes.add(undecided + " rows differ, possibly because of a version that neither node has");
        }
        return String.join("; ", notes);
    }
}
