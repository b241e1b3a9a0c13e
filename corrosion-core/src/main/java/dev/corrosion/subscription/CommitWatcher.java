package dev.corrosion.subscription;

import dev.corrosion.crdt.TouchedRow;
import java.util.List;
import java.util.Set;

/** Is told which rows a commit has written, on the writer thread as part of the commit. Must not block. */
public interface CommitWatcher {

    /** Returns whether the keys of a table's rows are wanted. The name is in lower case. */
    boolean observes(String table);

    /** Records the written rows, and the tables in which any row may have changed. */
    void committed(List<TouchedRow> rows, Set<String> wholeTables);
}
