package dev.corrosion.cli.backup;

import dev.corrosion.cli.support.AgentCommand;
import dev.corrosion.cli.support.AgentOptions;
import dev.corrosion.cli.support.Output;
import dev.corrosion.client.CorrosionClient;
import dev.corrosion.internal.DatabaseNames;
import dev.corrosion.internal.FileMode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code corrosion restore}. */
@Command(
        name = "restore",
        mixinStandardHelpOptions = true,
        customSynopsis = {
            "corrosion restore BACKUP --table=TABLE [--where=SQL] [--overwrite]",
            "         [--dry-run] [--database=NAME] [-a=URL] [--token=TOKEN] [--json |",
            "         --csv]",
            "       corrosion restore BACKUP --directory=DIRECTORY [--owner=USER[:GROUP]]",
            "         [--mode=MODE] [--dry-run] [--database=NAME] [--json | --csv]"
        },
        description =
                "Restores deleted rows of a table from a backup, or the database of a cluster that has lost all nodes.",
        footer = {
            "A single lost node needs no backup of a database that other nodes have: it copies their data.",
            "",
            "Examples:",
            "  corrosion restore backup.db --table todo --where \"owner = 7\" --dry-run",
            "  corrosion restore backup.db --directory /var/lib/corrosion",
            "  corrosion restore orders.db --directory /var/lib/corrosion --database orders"
        })
public final class RestoreCommand implements Callable<Integer> {

    @Parameters(index = "0", paramLabel = "BACKUP", description = "File written by a backup.")
    private Path backup = Path.of("");

    @ArgGroup(multiplicity = "1")
    private What what = new What();

    @Option(names = "--dry-run", description = "Check the backup, print what would be restored, and write nothing.")
    private boolean dryRun;

    @Mixin
    private final AgentOptions agent = new AgentOptions();

    @Mixin
    private final Output output = new Output();

    /** One of these. */
    static final class What {

        @ArgGroup(exclusive = false)
        private @Nullable Rows rows;

        @ArgGroup(exclusive = false)
        private @Nullable Whole whole;
    }

    /** The whole database. */
    static final class Whole {

        @Option(
                names = "--directory",
                required = true,
                paramLabel = "DIRECTORY",
                description =
                        "Data directory of a stopped node that lacks the database, for the loss of all nodes. Start this node first.")
        private Path directory = Path.of("");

        @Option(
                names = "--owner",
                paramLabel = "USER[:GROUP]",
                description = "User of the node. Default: the owner of the directory.")
        private @Nullable String owner;

        @Option(names = "--mode", paramLabel = "MODE", description = "Permissions of the database. Default: 0600.")
        private String mode = "0600";
    }

    /** Rows of a table. */
    static final class Rows {

        @Option(
                names = "--table",
                required = true,
                paramLabel = "TABLE",
                description = "Write the rows of this table that are missing now. All nodes receive them.")
        private String table = "";

        @Option(names = "--where", paramLabel = "SQL", description = "Restore only rows that match this condition.")
        private @Nullable String condition;

        @Option(names = "--overwrite", description = "Also restore rows that exist with other values.")
        private boolean overwrite;
    }

    @Override
    public Integer call() throws IOException {
        Rows rows = what.rows;
        if (rows == null) {
            agent.refuse("--directory, which is on this machine", "--agent", "--token");
            restore(Objects.requireNonNull(what.whole));
        } else {
            check(Objects.requireNonNullElse(agent.database(), DatabaseNames.GLOBAL));
            try (CorrosionClient client = agent.connect()) {
                new RowRestore(client, backup, rows.table, rows.overwrite, output).run(rows.condition, dryRun);
            }
        }
        return AgentCommand.SUCCESS;
    }

    private void check(String database) throws IOException {
        if (!BackupCheck.verify(backup)) {
            note(backup + " has no checksum. Its structure is intact, but a changed value may go unnoticed");
        }
        if (!BackupCheck.requireOf(database, backup)) {
            note(backup + " does not name its database, and is taken for a backup of " + database);
        }
    }

    private void restore(Whole whole) throws IOException {
        RestoreTarget target = RestoreTarget.of(whole.directory, agent.database());
        check(target.database());
        if (BackupCheck.hasOnlyLeftOutRows(backup)) {
            throw BackupCheck.refusal(backup + " has only rows that a snapshot left out. Restore them with --table");
        }
        DatabaseRestore restore = new DatabaseRestore(backup, target, whole.owner, FileMode.parse(whole.mode));
        Path file = restore.file();
        if (dryRun) {
            note("The backup would be restored to " + file);
        } else {
            restore.run(output.err());
            note("Restored to " + file + ". Start this node first, then the "
                    + (target.isGlobal()
                            ? "others with empty data directories, in which only the folder databases may stay. A damaged node keeps its directory,"
                                    + " and heals from this one. Instances that were registered through"
                                    + " Consul's API must be registered again"
                            : "other holders of " + target.database()));
            if (whole.owner == null && FileMode.isSupported(file)) {
                note("The database belongs to " + Files.getOwner(file).getName()
                        + ". If the node runs as another user: chown -R USER "
                        + target.data().toRealPath());
            }
        }
        output.printForPrograms(List.of("database", "file"), target.database(), file.toString());
    }

    private void note(String text) {
        output.err().println(text);
    }
}
