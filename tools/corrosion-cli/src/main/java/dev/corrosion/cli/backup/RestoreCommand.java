package dev.corrosion.cli.backup;

import dev.corrosion.cli.support.AgentCommand;
import dev.corrosion.cli.support.AgentOptions;
import dev.corrosion.cli.support.Output;
import dev.corrosion.client.CorrosionClient;
import dev.corrosion.internal.FileMode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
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
        description =
                "Restores deleted rows of a table from a backup, or the database of a cluster that has lost all nodes.",
        footer = {
            "A single lost node needs no backup: start it with an empty data directory.",
            "",
            "Examples:",
            "  corrosion restore backup.db --table todo --where \"owner = 7\" --dry-run",
            "  corrosion restore backup.db --directory /var/lib/corrosion"
        })
public final class RestoreCommand implements Callable<Integer> {

    @Parameters(index = "0", paramLabel = "BACKUP", description = "File written by a backup.")
    private Path backup = Path.of("");

    @ArgGroup(multiplicity = "1")
    private What what = new What();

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
                        "Empty data directory of a stopped node, for the loss of all nodes. Start this node first.")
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

        @Option(names = "--dry-run", description = "Print the rows and write nothing.")
        private boolean dryRun;
    }

    @Override
    public Integer call() throws IOException {
        if (!BackupCheck.verify(backup)) {
            output.err()
                    .println(
                            backup + " has no checksum. Its structure is intact, but a changed value may go unnoticed");
        }
        Rows rows = what.rows;
        if (rows == null) {
            restore(Objects.requireNonNull(what.whole));
            return AgentCommand.SUCCESS;
        }
        try (CorrosionClient client = agent.connect()) {
            RowRestore restore = new RowRestore(client, backup, rows.table, rows.condition, rows.overwrite);
            restore.run(output, rows.dryRun);
            return AgentCommand.SUCCESS;
        }
    }

    private void restore(Whole whole) throws IOException {
        Path database = DatabaseRestore.restore(backup, whole.directory, whole.owner, FileMode.parse(whole.mode));
        output.err()
                .println("Restored to " + database
                        + ". Start this node first, then the others with empty data directories."
                        + " Instances that were registered through Consul's API must be registered again");
        if (whole.owner == null && FileMode.isSupported(database)) {
            output.err()
                    .println("The database belongs to "
                            + Files.getOwner(database).getName() + ". If the node runs as another user: chown -R USER "
                            + whole.directory.toRealPath());
        }
    }
}
