package dev.corrosion.cli;

import dev.corrosion.CorrosionException;
import dev.corrosion.Row;
import dev.corrosion.Statement;
import dev.corrosion.cli.support.AgentCommand;
import dev.corrosion.cli.support.ListCommand;
import dev.corrosion.client.CorrosionClient;
import dev.corrosion.delivery.DeliveryTables;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Commands for changes that a listener has given up after failures. */
final class FailedDeliveries {

    /** Shells remove the quotes of a key such as {@code '42'}, so it is also found without them. */
    private static final String WHERE = " WHERE listener = ?1 AND (?2 IS NULL OR row_key IN (?2, quote(?2)))";

    /** Rows that have not failed, and only wait for their call, must be named. */
    private static final String FAILED = " AND (?2 IS NOT NULL OR NOT " + DeliveryTables.WAITING + ")";

    private FailedDeliveries() {}

    /** {@code corrosion listeners failed}. */
    @Command(
            name = "failed",
            description = "Lists the changes that listeners have given up, the latest first.",
            footer = "Column 'retry': 1 if the change waits to be delivered again.")
    static final class ListFailed extends ListCommand {

        @Parameters(arity = "0..1", paramLabel = "NAME", description = "Name of a listener. Default: all")
        private @Nullable String name;

        ListFailed() {
            super("listener", "key", "change", "attempts", "failed_at", "retry", "error", "content");
        }

        @Override
        protected List<Row> rows(CorrosionClient client) {
            if (name != null) {
                requireListener(client, name);
            }
            return ListenersCommand.query(
                    client,
                    Statement.of(
                            "SELECT listener, row_key AS key, change, attempts, failed_at, retry, error, content FROM "
                                    + DeliveryTables.FAILED
                                    + " WHERE ?1 IS NULL OR listener = ?1 ORDER BY failed_at DESC, listener, row_key",
                            name));
        }
    }

    /** Command that changes one or all rows of a listener. */
    abstract static class Change extends AgentCommand {

        @Parameters(index = "0", paramLabel = "NAME", description = "Name of a listener.")
        private String name = "";

        @Parameters(
                index = "1",
                arity = "0..1",
                paramLabel = "KEY",
                description = "Key of one of its rows. Default: all")
        private @Nullable String key;

        private final String sql;
        private final String done;

        /**
         * @param sql the statement without its condition
         * @param done what has happened to the changes
         */
        Change(String sql, String done) {
            this.sql = sql;
            this.done = done;
        }

        @Override
        protected int run(CorrosionClient client) {
            requireListener(client, name);
            long rows =
                    client.write(Statement.of(sql + WHERE + FAILED, name, key)).rowsAffected();
            if (rows == 0 && key != null) {
                throw new CorrosionException("listener " + name + " has no failed change with the key " + key
                        + "; 'corrosion listeners failed' shows the keys");
            }
            output.err().println((rows == 1 ? "1 change " : rows + " changes ") + done);
            output.printForPrograms(List.of("listener", "changes"), name, rows);
            return SUCCESS;
        }
    }

    /** {@code corrosion listeners retry}. */
    @Command(
            name = "retry",
            description = "Delivers failed changes again, to one instance.",
            footer = "Example: corrosion listeners retry mailer order-17")
    static final class Retry extends Change {

        Retry() {
            super("UPDATE " + DeliveryTables.FAILED + " SET retry = 1", "to deliver again");
        }
    }

    /** {@code corrosion listeners forget}. */
    @Command(
            name = "forget",
            description = "Forgets failed changes, which are not delivered unless their rows change again.")
    static final class Forget extends Change {

        Forget() {
            super("DELETE FROM " + DeliveryTables.FAILED, "forgotten");
        }
    }

    private static void requireListener(CorrosionClient client, String name) {
        if (ListenersCommand.query(
                        client,
                        Statement.of(
                                "SELECT listener FROM corrosion_listener_queries WHERE listener = ?1 UNION SELECT listener FROM "
                                        + DeliveryTables.FAILED + " WHERE listener = ?1",
                                name))
                .isEmpty()) {
            throw new CorrosionException("there is no listener " + name + "; 'corrosion listeners' lists them");
        }
    }
}
