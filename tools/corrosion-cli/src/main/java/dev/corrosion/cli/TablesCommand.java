package dev.corrosion.cli;

import dev.corrosion.Row;
import dev.corrosion.TableStatus;
import dev.corrosion.cli.support.ListCommand;
import dev.corrosion.client.CorrosionClient;
import java.util.List;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;

/** {@code corrosion tables}. */
@Command(name = "tables", description = "Lists the replicated tables with their numbers of rows and tombstones.")
final class TablesCommand extends ListCommand {

    TablesCommand() {
        super("table", "rows", "tombstones", "note");
    }

    @Override
    protected List<Row> rows(CorrosionClient client) {
        return client.operations().tables().stream().map(this::row).toList();
    }

    private Row row(TableStatus table) {
        return Row.of(columns, table.name(), count(table.rows()), count(table.tombstones()), table.note());
    }

    private static @Nullable Long count(OptionalLong count) {
        return count.isPresent() ? count.getAsLong() : null;
    }
}
