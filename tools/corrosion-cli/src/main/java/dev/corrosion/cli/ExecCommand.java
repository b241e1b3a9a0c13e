package dev.corrosion.cli;

import dev.corrosion.Row;
import dev.corrosion.WriteResult;
import dev.corrosion.cli.support.AgentCommand;
import dev.corrosion.client.CorrosionClient;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code corrosion exec}. */
@Command(
        name = "exec",
        description = "Executes an INSERT, UPDATE or DELETE, which all nodes receive.",
        footer = "Example: corrosion exec \"DELETE FROM todo WHERE id = ?\" 42")
final class ExecCommand extends AgentCommand {

    @Mixin
    private final SqlArguments sql = new SqlArguments();

    @Override
    protected int run(CorrosionClient client) throws Exception {
        WriteResult result = client.write(sql.statement());
        List<Row> returned = result.returned().get(0);
        if (!returned.isEmpty()) {
            output.printResult(returned::forEach);
        }
        long rows = result.rowsAffected();
        String changed = rows == 1 ? "1 row changed" : rows + " rows changed";
        output.err().println(changed + (result.version() == 0 ? "" : " (version " + result.version() + ")"));
        return SUCCESS;
    }
}
