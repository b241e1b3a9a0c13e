package dev.corrosion.node.snapshot;

import dev.corrosion.ActorId;
import dev.corrosion.CorrosionException;
import dev.corrosion.crdt.replica.Lineage;
import dev.corrosion.crdt.replica.Lineage.Descent;
import dev.corrosion.crdt.replica.Lineage.Write;
import dev.corrosion.node.members.MemberStore;
import dev.corrosion.sql.PlainSql;
import dev.corrosion.store.Database;
import dev.corrosion.store.ReadTask;
import dev.corrosion.store.sqlite.NativeLibrary;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.sqlite.SQLiteConfig;

/**
 * Finds the backups from which a database descends: those whose versions it has all applied. Only these may be deleted.
 *
 * <p>A large cluster forgets actors, after which its ledger cannot tell a forgotten actor from one that it has never known. So a backup is
 * also compared with the next newer ancestor, and a backup that is found to have diverged gets a mark, while that can still be told.
 */
public final class BackupAncestry {

    /** The database whose ancestors are sought. No read lasts while a backup is opened, whose disk may hang. */
    private interface Descendant {
        <T> T read(ReadTask<T> task) throws SQLException;
    }

    private final Descendant descendant;
    private final Lineage own;
    private final List<Path> ancestors = new ArrayList<>();
    private final Map<Path, String> others = new LinkedHashMap<>();
    private @Nullable Lineage oldestAncestor;

    private BackupAncestry(Descendant descendant, List<Path> backups) throws SQLException {
        this.descendant = descendant;
        this.own = descendant.read(BackupAncestry::lineage);
        backups.forEach(this::examine);
    }

    /** Compares an open database with backups, which are listed with the newest first. */
    static BackupAncestry of(Database database, List<Path> backups) {
        try {
            return new BackupAncestry(database::read, backups);
        } catch (SQLException e) {
            throw new CorrosionException("cannot compare the database with its backups: " + e.getMessage(), e);
        }
    }

    /** Compares a backup with others, which are listed with the newest first. */
    public static BackupAncestry of(Path backup, List<Path> backups) {
        try (Connection connection = open(backup)) {
            Descendant file = new Descendant() {
                @Override
                public <T> T read(ReadTask<T> task) throws SQLException {
                    return task.run(connection);
                }
            };
            return new BackupAncestry(file, backups);
        } catch (SQLException e) {
            throw new CorrosionException("cannot compare " + backup + " with older backups: " + e.getMessage(), e);
        }
    }

    public List<Path> ancestors() {
        return ancestors;
    }

    /** Returns the other backups, each with the reason. */
    Map<Path, String> others() {
        return others;
    }

    private void examine(Path backup) {
        Path mark = backup.resolveSibling("." + backup.getFileName() + ".diverged");
        try (Connection connection = open(backup)) {
            Lineage theirs = lineage(connection);
            Descent direct = own.from(theirs);
            Descent indirect = oldestAncestor == null ? direct : oldestAncestor.from(theirs);
            Descent descent = direct.compareTo(indirect) <= 0 ? direct : indirect;
            if (descent == Descent.UNLESS_DIVERGED && Files.exists(mark)) {
                descent = Descent.DIVERGED;
            }
            if (descent == Descent.UNRELATED) {
                others.put(backup, "are of another cluster, or from before this cluster began empty");
            } else if (descent == Descent.DIVERGED || hasReusedVersions(connection, theirs)) {
                others.put(backup, "have transactions that this cluster lacks");
                if (!Files.exists(mark)) {
                    Files.write(mark, new byte[0]);
                }
            } else {
                Files.deleteIfExists(mark); // of a node that was behind
                ancestors.add(backup);
                oldestAncestor = theirs;
            }
        } catch (SQLException | IOException | IllegalArgumentException e) {
            if (Files.exists(backup)) { // otherwise another node has just deleted it
                others.putIfAbsent(backup, "cannot be read (" + e.getMessage() + ")");
            }
        }
    }

    /**
     * A node that keeps its actor ID when it loses its data, or is restored, numbers new transactions like those in the backup. The
     * descendant then has a version that is younger than a higher one of the backup, and that the backup does not have in that form.
     */
    private boolean hasReusedVersions(Connection backup, Lineage theirs) throws SQLException {
        Map<ActorId, Long> upTo = new HashMap<>();
        theirs.nodes().forEach(node -> upTo.put(node, Long.MAX_VALUE));
        Map<ActorId, Write> last = Lineage.lastWrites(backup, upTo);
        Map<ActorId, Write> younger = descendant.read(connection -> Lineage.lastWrites(connection, versions(last)));
        younger.entrySet()
                .removeIf(ours -> ours.getValue().millis()
                        <= Objects.requireNonNull(last.get(ours.getKey())).millis());
        return !Lineage.lastWrites(backup, versions(younger)).equals(younger);
    }

    private static Map<ActorId, Long> versions(Map<ActorId, Write> writes) {
        Map<ActorId, Long> versions = new HashMap<>();
        writes.forEach((actor, write) -> versions.put(actor, write.version()));
        return versions;
    }

    private static Lineage lineage(Connection connection) throws SQLException {
        String members = "SELECT id FROM " + MemberStore.TABLE;
        return Lineage.read(
                connection, Set.copyOf(PlainSql.list(connection, members, row -> ActorId.parse(row.getString(1)))));
    }

    private static Connection open(Path backup) throws SQLException {
        SQLiteConfig config = new SQLiteConfig();
        config.setReadOnly(true);
        return NativeLibrary.connect(config, backup.toString());
    }
}
