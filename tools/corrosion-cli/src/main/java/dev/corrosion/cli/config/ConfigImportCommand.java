package dev.corrosion.cli.config;

import dev.corrosion.CorrosionException;
import dev.corrosion.Row;
import dev.corrosion.Statement;
import dev.corrosion.cli.config.ConfigLayout.Place;
import dev.corrosion.cli.config.ConfigLayout.RowKey;
import dev.corrosion.cli.config.ConfigLayout.Source;
import dev.corrosion.cli.support.AgentCommand;
import dev.corrosion.cli.support.Terminal;
import dev.corrosion.client.CorrosionClient;
import dev.corrosion.internal.access.LacksScopeReadException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code corrosion config import}. */
@Command(name = "import", description = "Sets all values of a file or of a Config Server's folder, in one transaction.")
final class ConfigImportCommand extends AgentCommand {

    @Parameters(paramLabel = "FILE", description = "A .properties, .yaml or .json file, or a folder.")
    private Path file = Path.of("");

    @Mixin
    private final ConfigCommand.Scope scope = new ConfigCommand.Scope();

    @Option(names = "--dry-run", description = "Print the difference and change nothing.")
    private boolean dryRun;

    @Option(
            names = "--prune",
            negatable = true,
            description = "Remove the other rows of the imported applications. Default: keep them")
    private boolean prune;

    @Option(
            names = "--profiles",
            split = ",",
            paramLabel = "NAME",
            description = "Endings of file names in a folder that are profiles. Default: inferred from the folder")
    private @Nullable List<String> profiles;

    @Override
    protected int run(CorrosionClient client) throws IOException {
        boolean isFolder = Files.isDirectory(file);
        ConfigLayout layout = new ConfigLayout(isFolder ? folder() : singleFile());
        Map<RowKey, String> wanted = layout.rows();
        if (wanted.isEmpty()) {
            throw new CorrosionException(file + " has no values");
        }
        List<String> applications = layout.applications();
        Map<RowKey, Row> present;
        try {
            present = present(client);
        } catch (LacksScopeReadException e) {
            if (dryRun || prune) {
                throw e;
            }
            write(client, removalsWithoutReading(layout, wanted), wanted);
            output.note(
                    wanted.size() + " values set; other rows still apply, and cannot be listed without the scope read");
            return SUCCESS;
        }
        List<RowKey> removed = new ArrayList<>();
        List<RowKey> kept = new ArrayList<>();
        List<RowKey> ofOthers = new ArrayList<>();
        for (RowKey key : present.keySet()) {
            if (!applications.contains(key.place().application())) {
                ofOthers.add(key);
            } else if (!wanted.containsKey(key)) {
                boolean goes =
                        prune || layout.covers(key.place(), key.name()) || ConfigDocument.isCondition(key.name());
                (goes ? removed : kept).add(key);
            }
        }
        if (dryRun) {
            printDifference(present, removed, wanted);
            output.note("Nothing was written (--dry-run)");
        } else {
            write(
                    client,
                    removed.stream()
                            .map(key -> scope.remove(key.place(), key.name()))
                            .toList(),
                    wanted);
            if (!removed.isEmpty()) {
                printDifference(present, removed, Map.of());
            }
            output.note(wanted.size() + " values set" + (removed.isEmpty() ? "" : ", " + removed.size() + " removed"));
        }
        ConfigCommand.note(output, "Rows that are not in " + file + " still apply; --prune removes them", kept);
        ConfigCommand.note(
                output,
                "The order of profiles changes (" + ConfigLayout.PROFILE_ORDER + "), also for these rows",
                kept.stream()
                        .filter(key -> getsAnotherOrder(key.place(), present, wanted))
                        .toList());
        ConfigCommand.note(output, "Rows of applications without a file stay", isFolder ? ofOthers : List.of());
        ConfigCommand.note(
                output,
                "Values with {cipher} stay encrypted, so the applications need the key (encrypt.*)",
                wanted.entrySet().stream()
                        .filter(row -> row.getValue().startsWith("{cipher}"))
                        .map(Map.Entry::getKey)
                        .toList());
        return SUCCESS;
    }

    private static boolean getsAnotherOrder(Place place, Map<RowKey, Row> present, Map<RowKey, String> wanted) {
        RowKey key = new RowKey(new Place(place.application(), ""), ConfigLayout.PROFILE_ORDER);
        String order = wanted.get(key);
        Row old = present.get(key);
        return !place.profile().isEmpty() && order != null && (old == null || !order.equals(old.get("value")));
    }

    private List<Source> singleFile() throws IOException {
        if (profiles != null) {
            throw new CorrosionException("--profiles is for a folder; the profile of a file is given with --profile");
        }
        scope.requireSingleNames();
        return List.of(new Source(scope.place(), ConfigFile.read(file, output::note)));
    }

    private List<Source> folder() throws IOException {
        if (!scope.place().equals(new Place(ConfigLayout.SHARED, ""))) {
            throw new CorrosionException(
                    "--application and --profile are for a single file; in a folder, name the files APPLICATION-PROFILE.yml");
        }
        return ConfigFolder.read(file, profiles, output::note);
    }

    private Map<RowKey, Row> present(CorrosionClient client) {
        Map<RowKey, Row> present = new LinkedHashMap<>();
        for (Row row : client.query(Statement.of(
                "SELECT application, profile, key, value, format FROM config WHERE namespace = ? AND ? IN ('', profile) ORDER BY 1, 2, 3",
                scope.namespace(),
                scope.place().profile()))) {
            present.put(RowKey.of(row), row);
        }
        return present;
    }

    /** Removes the lists that the file replaces, in the file's spelling. */
    private List<Statement> removalsWithoutReading(ConfigLayout layout, Map<RowKey, String> wanted) {
        return wanted.keySet().stream()
                .map(key -> new RowKey(key.place(), key.name().replaceFirst("\\[0].*", "")))
                .distinct()
                .filter(list -> layout.covers(list.place(), list.name()))
                .flatMap(list -> wanted.containsKey(list)
                        ? Stream.of(scope.removeElements(list.place(), list.name()))
                        : Stream.of(
                                scope.removeElements(list.place(), list.name()),
                                scope.remove(list.place(), list.name())))
                .toList();
    }

    private void write(CorrosionClient client, List<Statement> removals, Map<RowKey, String> wanted) {
        List<Statement> statements = new ArrayList<>(removals);
        wanted.forEach((key, value) -> statements.add(scope.put(key.place(), key.name(), value)));
        client.write(statements.toArray(Statement[]::new));
    }

    private void printDifference(Map<RowKey, Row> present, List<RowKey> removed, Map<RowKey, String> wanted) {
        List<String> columns = List.of("change", "application", "profile", "key", "value");
        List<Row> lines = new ArrayList<>();
        for (RowKey key :
                Stream.concat(removed.stream(), wanted.keySet().stream()).toList()) {
            Row old = present.get(key);
            String value = wanted.get(key);
            if (old != null && value != null && value.equals(old.get("value")) && "value".equals(old.get("format"))) {
                continue;
            }
            if (old != null) {
                lines.add(line(columns, "-", key, old.get("value")));
            }
            if (value != null) {
                lines.add(line(columns, "+", key, value));
            }
        }
        if (output.isForPeople()) { // not as a table, which would cut long values
            lines.forEach(line -> output.out()
                    .println(Terminal.printable(
                            line.get(0) + " " + line.get(1) + ("".equals(line.get(2)) ? "" : "," + line.get(2)) + "/"
                                    + line.get(3) + "=" + line.get(4))));
        } else {
            output.print(columns, lines);
        }
    }

    private static Row line(List<String> columns, String change, RowKey key, @Nullable Object value) {
        return Row.of(columns, change, key.place().application(), key.place().profile(), key.name(), value);
    }
}
