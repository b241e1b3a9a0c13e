package dev.corrosion.cli;

import dev.corrosion.Statement;
import dev.corrosion.cli.backup.DatabaseFile;
import dev.corrosion.cli.support.AgentCommand;
import dev.corrosion.client.CorrosionClient;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code corrosion query}. */
@Command(
        name = "query",
        description = "Prints the rows of a query.",
        footer = "Example: corrosion query \"SELECT * FROM todo WHERE id = ?\" 42")
final class QueryCommand extends AgentCommand {

    @Option(
            names = "--file",
            paramLabel = "FILE",
            description = "Read this database file instead, of a node that is stopped.")
    private @Nullable Path file;

    @Mixin
    private final SqlArguments sql = new SqlArguments();

    @Override
    public Integer call() throws Exception {
        if (file == null) {
            return super.call();
        }
        agent.refuse("--file, which is read without a node", "--agent", "--token", "--database");
        Path database = file;
        Statement query = sql.statement();
        DatabaseFile.mismatchOfWal(database)
                .ifPresent(mismatch -> output.err().println("Warning: rows may be old or missing: " + mismatch));
        output.printResult(printer -> DatabaseFile.read(database, query, 1, rows -> rows.forEach(printer)));
        return SUCCESS;
    }

    @Override
    protected int run(CorrosionClient client) throws Exception {
        Statement query = sql.statement();
        output.printResult(
                printer -> client.rows(query).doOnNext(printer).then().block());
        return SUCCESS;
    }
}
