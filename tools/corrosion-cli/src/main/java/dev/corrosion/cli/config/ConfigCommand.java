package dev.corrosion.cli.config;

import dev.corrosion.CorrosionException;
import dev.corrosion.Row;
import dev.corrosion.Statement;
import dev.corrosion.cli.config.ConfigLayout.Place;
import dev.corrosion.cli.config.ConfigLayout.RowKey;
import dev.corrosion.cli.support.AgentCommand;
import dev.corrosion.cli.support.Cells;
import dev.corrosion.cli.support.ListCommand;
import dev.corrosion.cli.support.Output;
import dev.corrosion.client.CorrosionClient;
import dev.corrosion.client.diagnosis.Finding;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code corrosion config}: the table from which applications read their configuration. */
@Command(
        name = "config",
        mixinStandardHelpOptions = true,
        description = "Reads and changes the configuration of applications in the table config.",
        subcommands = {
            ConfigCommand.Get.class,
            ConfigSetCommand.class,
            ConfigCommand.Remove.class,
            ConfigCommand.ListAll.class,
            ConfigImportCommand.class,
            ConfigCommand.Export.class
        })
public final class ConfigCommand {

    private static final String WHERE = " WHERE namespace = ? AND application = ? AND profile = ?";

    private static final int NAMED_ROWS = 10;

    /** Columns of a value for programs. */
    static final List<String> VALUE = List.of("key", "value");

    /** Prints a remark about some rows, if there are any. */
    static void note(Output output, String text, List<RowKey> keys) {
        if (!keys.isEmpty()) {
            String names = keys.stream().limit(NAMED_ROWS).map(RowKey::describe).collect(Collectors.joining(" "));
            String rest = keys.size() > NAMED_ROWS ? " and " + (keys.size() - NAMED_ROWS) + " more" : "";
            output.note(text + ": " + names + rest);
        }
    }

    /** Finds single values that look like a condition but are none. */
    public static List<Finding> findings(CorrosionClient client) {
        try {
            return client
                    .query(Statement.of("SELECT key, application, profile, namespace FROM config"
                            + " WHERE key LIKE 'spring.config.activate.%' AND value IS NOT NULL LIMIT 10"))
                    .stream()
                    .map(row -> new Finding(
                            Finding.Subject.NODE,
                            false,
                            "The row " + row.get(0) + " of table config (application '" + row.get(1)
                                    + "', profile '" + row.get(2) + "', namespace '" + row.get(3)
                                    + "') is ignored, and makes earlier releases ignore the whole table."
                                    + " Import its file again, or remove it with 'corrosion config rm'.",
                            null))
                    .toList();
        } catch (CorrosionException e) {
            return List.of(); // the table is an application's own, or the token is not for it
        }
    }

    /** Rows for which a command works. */
    static final class Scope {

        @Option(
                names = "--application",
                defaultValue = "application",
                paramLabel = "NAME",
                description = "spring.application.name of the applications. Default: all of them")
        private String application = "application";

        @Option(
                names = "--profile",
                defaultValue = "",
                paramLabel = "NAME",
                description = "Profile in which the value applies. Default: every profile")
        private String profile = "";

        @Option(
                names = "--namespace",
                defaultValue = "default",
                paramLabel = "NAME",
                description = "Namespace, as in spring.config.import=corrosion:NAME. Default: ${DEFAULT-VALUE}")
        private String namespace = "default";

        String namespace() {
            return namespace;
        }

        Place place() {
            return new Place(application, profile);
        }

        void requireSingleNames() {
            if (!profile.matches("[^,|&!()]*") || !profile.equals(profile.strip())) {
                throw new CorrosionException(
                        "--profile takes one name, not '" + profile + "'; repeat the command for each profile");
            }
            if (!application.matches("[^,]+") || !application.equals(application.strip())) {
                throw new CorrosionException("--application takes one name, not '" + application
                        + "'; repeat the command for each application, or leave the option out for all");
            }
        }

        Statement remove(Place place, String key) {
            return Statement.of(
                    "DELETE FROM config" + WHERE + " AND key = ?",
                    namespace,
                    place.application(),
                    place.profile(),
                    key);
        }

        Statement removeElements(Place place, String list) {
            // The colon follows the digits.
            return Statement.of(
                    "DELETE FROM config" + WHERE + " AND key > ? AND key < ?",
                    namespace,
                    place.application(),
                    place.profile(),
                    list + "[0",
                    list + "[:");
        }

        Statement put(Place place, String key, String value) {
            return Statement.of(
                    "INSERT INTO config (namespace, application, profile, key, value, format) VALUES (?, ?, ?, ?, ?, 'value')"
                            + " ON CONFLICT (namespace, application, profile, key)"
                            + " DO UPDATE SET value = excluded.value, format = excluded.format",
                    namespace,
                    place.application(),
                    place.profile(),
                    key,
                    value);
        }
    }

    /** {@code corrosion config get}. */
    @Command(name = "get", description = "Prints a value.")
    static final class Get extends AgentCommand {

        @Parameters(paramLabel = "KEY", description = "Name of a property.")
        private String key = "";

        @Mixin
        private final Scope scope = new Scope();

        @Override
        protected int run(CorrosionClient client) {
            List<Row> rows = client.query(Statement.of(
                    "SELECT value FROM config" + WHERE + " AND key = ?",
                    scope.namespace,
                    scope.application,
                    scope.profile,
                    key));
            if (rows.isEmpty()) {
                throw new CorrosionException("there is no value for " + key + "; 'corrosion config list' shows all");
            }
            if (output.isForPeople()) {
                output.out().println(Cells.csv(rows.get(0).get(0)));
            }
            output.printForPrograms(VALUE, key, rows.get(0).get(0));
            return SUCCESS;
        }
    }

    /** {@code corrosion config rm}. */
    @Command(name = "rm", description = "Removes a value, so that what it replaced applies again.")
    static final class Remove extends AgentCommand {

        @Parameters(paramLabel = "KEY", description = "Name of a property.")
        private String key = "";

        @Mixin
        private final Scope scope = new Scope();

        @Override
        protected int run(CorrosionClient client) {
            long removed = client.write(scope.remove(scope.place(), key)).rowsAffected();
            if (removed == 0) {
                throw new CorrosionException("there is no value for " + key + "; 'corrosion config list' shows all");
            }
            output.printForPrograms(List.of("removed"), key);
            return SUCCESS;
        }
    }

    /** {@code corrosion config list}. */
    @Command(name = "list", description = "Lists all values of all applications.")
    static final class ListAll extends ListCommand {

        ListAll() {
            super("application", "profile", "key", "value", "format", "namespace");
        }

        @Override
        protected List<Row> rows(CorrosionClient client) {
            return client.query(Statement.of("SELECT application, profile, key, value, format, namespace FROM config"
                    + " ORDER BY namespace, application, profile, key"));
        }
    }

    /** {@code corrosion config export}. */
    @Command(name = "export", description = "Prints the values as a .properties file.")
    static final class Export extends AgentCommand {

        @Mixin
        private final Scope scope = new Scope();

        @Override
        protected int run(CorrosionClient client) {
            List<Row> values = new ArrayList<>();
            TreeSet<String> omitted = new TreeSet<>();
            for (Row row : client.query(Statement.of(
                    "SELECT profile, key, value, lower(format) FROM config"
                            + " WHERE namespace = ? AND application = ? AND ? IN ('', profile) AND value IS NOT NULL ORDER BY key",
                    scope.namespace,
                    scope.application,
                    scope.profile))) {
                if (!scope.profile.equals(row.get(0))) {
                    omitted.add("profile " + row.get(0) + " (use --profile)");
                } else if (!"value".equals(row.get(3))) {
                    omitted.add("document " + row.get(1) + " (use 'config get')");
                } else {
                    values.add(Row.of(VALUE, row.get(1), row.get(2)));
                }
            }
            if (output.isForPeople()) {
                values.forEach(
                        row -> output.out().println(ConfigFile.property(Cells.csv(row.get(0)), Cells.csv(row.get(1)))));
            } else {
                output.print(VALUE, values);
            }
            omitted.forEach(what -> output.note("Not included: " + what));
            return SUCCESS;
        }
    }
}
