package dev.corrosion.node.damage;

import dev.corrosion.CorrosionException;
import dev.corrosion.crdt.replica.RowCounts;
import dev.corrosion.internal.DatabaseNames;
import dev.corrosion.internal.NodeLog;
import dev.corrosion.node.runtime.Incidents;
import dev.corrosion.store.ReadTask;
import dev.corrosion.store.file.FileCheck;
import dev.corrosion.store.file.Finding;
import dev.corrosion.store.file.Finding.Kind;
import dev.corrosion.store.sqlite.Indexes;
import dev.corrosion.store.sqlite.SqlErrors;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The order of steps for one suspicion, at a start and in a running node: read again, rebuild what is derived from the rows, and only
 * then replace the file. One thread at a time.
 */
final class Repair {

    private static final NodeLog log = new NodeLog(Repair.class);

    /** The second one is for what the first finding has concealed. */
    private static final int MAX_REBUILDS = 2;

    /** What the caller has to do. */
    enum Action {
        NONE,
        /** Ask again later. */
        READ_AGAIN,
        /** Call {@link #rebuild}, and ask again. */
        REBUILD,
        /** Serve the readable rows, and replace the file when a healthy member has answered. */
        AWAIT_MEMBER,
        /** The same if the file is open. Otherwise it must not be opened, and is replaced at once. */
        REPLACE
    }

    record Step(Action action, String reason) {}

    /** Tells whether other nodes have had the data. */
    interface Members {
        boolean exist() throws IOException;
    }

    private final Path file;
    private final Incidents incidents;
    private final Members members;
    private @Nullable Finding derived;
    private int rebuilds;
    private boolean hasRead;

    Repair(Path file, Incidents incidents, Members members) {
        this.file = file;
        this.incidents = incidents;
        this.members = members;
    }

    /** Like {@link FileCheck#find}, but a fault counts as one of derived data only if no table has lost or regained rows. */
    static Optional<Finding> find(Connection connection, boolean thorough) throws SQLException {
        Optional<Finding> found = FileCheck.find(connection, thorough);
        if (found.isEmpty() || !found.get().isDamage() || !found.get().isDerived()) {
            return found;
        }
        String text = found.get().text();
        try {
            return RowCounts.matchClocks(connection) ? found : Optional.of(Finding.ofRows(text, List.of(text)));
        } catch (CorrosionException e) {
            if (e.getCause() != null) {
                throw e;
            }
            // The definition of a replicated table is damaged. SQLite only reports that the table's pages are not used.
            return Optional.of(Finding.ofContent(text + "; " + e.getMessage()));
        }
    }

    /** Returns the next read of a running node. Only the first of a periodic check gives way to the writer, since the others follow a finding. */
    ReadTask<Optional<Finding>> nextRead(boolean thorough) {
        boolean routine = !thorough && !hasRead;
        hasRead = true;
        ReadTask.Background<Optional<Finding>> background = connection -> find(connection, false);
        return routine ? background : connection -> find(connection, thorough);
    }

    /** @throws SQLException if the file cannot be checked, although its disk works */
    Step next(FileCheck.Check check) throws SQLException {
        try {
            return decide(FileCheck.confirmed(file, check).orElse(null));
        } catch (IOException e) {
            return new Step(
                    Action.READ_AGAIN,
                    "the database " + file + " cannot be read (" + e
                            + "). Its files may be intact, so keep them, and check"
                            + " their permissions, the disk and the log of the operating system");
        }
    }

    private Step decide(@Nullable Finding found) throws IOException {
        if (found == null) {
            if (derived != null) {
                warn("the node has rebuilt indexes or free pages of the database " + file + " (" + derived.text()
                        + "). " + consequence(derived.kind()));
            }
            return new Step(Action.NONE, "");
        }
        // If the table may be the wrong one, a peer has the better copy.
        boolean mayRebuild = found.isDerived() && !(found.kind() == Kind.UNDECIDED && members.exist());
        if (mayRebuild && rebuilds < MAX_REBUILDS) {
            derived = found;
            return new Step(Action.REBUILD, found.text());
        }
        if (found.isDamage()) {
            return new Step(found.kind() == Kind.CONTENT ? Action.REPLACE : Action.AWAIT_MEMBER, found.text());
        }
        warn("the indexes " + found.indexes() + " of the database " + file
                + " are stale and cannot be rebuilt, so queries may miss rows. Drop or change them");
        return new Step(Action.NONE, "");
    }

    private static String consequence(Kind rebuilt) {
        return switch (rebuilt) {
            case STALE_INDEX -> "No row has changed";
            case UNDECIDED ->
                "Check the disk, and compare the indexed columns with a backup, since a value may be damaged";
            default -> "No row has changed, but check the disk";
        };
    }

    /**
     * Rebuilds what {@link #next} has found, outside a transaction.
     *
     * @throws SQLException if it may succeed later, as on a full disk
     */
    void rebuild(Connection writer) throws SQLException {
        Finding found = Objects.requireNonNull(derived);
        try {
            Indexes.rebuild(writer, found.indexes(), found.kind() == Kind.DERIVED_PAGES);
        } catch (SQLException e) {
            if (!SqlErrors.isDamaged(e) && !SqlErrors.isCausedByRow(e)) {
                throw e;
            }
            log.debug("Failed to rebuild indexes of {}, so the next check decides: {}", file, e.toString());
        }
        rebuilds++;
    }

    String rebuildFailure(String reason, String failure) {
        return "the rows of the database " + file + " are intact, but its indexes (" + reason + ") cannot be rebuilt: "
                + failure;
    }

    private void warn(String text) {
        log.warn("{}", text);
        incidents.report("indexes", text);
    }

    /** Returns the advice for a damaged node without members. */
    static String adviceAlone(Path file) {
        return "Move " + file
                + " away, with every other file whose name begins like it, and restore the newest backup with"
                + " 'corrosion restore BACKUP --directory " + file.getParent() + DatabaseNames.option(file)
                + "'. Keep the moved files: they may have"
                + " rows that no backup has, which sqlite3 can export from a copy for 'corrosion import"
                + DatabaseNames.option(file) + "'";
    }

    /** Returns the advice for a damaged node that finds no healthy member. A restore in its place would lose its later writes. */
    static String adviceInCluster(Path file) {
        return "Start the members that are stopped. If all are lost or damaged, keep them running with their files and add a node, either"
                + " from the newest backup ('corrosion restore BACKUP --directory NEW_DIRECTORY"
                + DatabaseNames.option(file) + "'), or empty and without seed nodes. Name an empty one"
                + " in corrosion.cluster.bootstrap of a damaged node, and restart that. The damaged nodes then add all the rows that they can read";
    }
}
