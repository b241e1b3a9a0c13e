package dev.corrosion.cli.config;

import dev.corrosion.CorrosionException;
import dev.corrosion.Row;
import dev.corrosion.Statement;
import dev.corrosion.cli.config.ConfigLayout.Place;
import dev.corrosion.cli.config.ConfigLayout.RowKey;
import dev.corrosion.cli.support.AgentCommand;
import dev.corrosion.cli.support.Cells;
import dev.corrosion.client.CorrosionClient;
import dev.corrosion.internal.access.LacksScopeReadException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code corrosion config set}. It looks at the other rows, since they can hide the new value from applications. */
@Command(name = "set", description = "Sets a value, which running applications take over at once.")
final class ConfigSetCommand extends AgentCommand {

    @Parameters(index = "0", paramLabel = "KEY", description = "Name of a property.")
    private String key = "";

    @Parameters(index = "1", paramLabel = "VALUE", description = "Its value.")
    private String value = "";

    @Mixin
    private final ConfigCommand.Scope scope = new ConfigCommand.Scope();

    @Override
    protected int run(CorrosionClient client) {
        scope.requireSingleNames();
        ConfigDocument.requireEffect("", key, value);
        RowKey target = new RowKey(scope.place(), key);
        List<RowKey> spellings = new ArrayList<>();
        List<RowKey> overriding = new ArrayList<>();
        for (Row row : present(client)) {
            RowKey other = RowKey.of(row);
            if (!Cells.csv(row.get("format")).equalsIgnoreCase("value")) {
                if (other.equals(target)) {
                    throw new CorrosionException(
                            key
                                    + " is a document, whose values would be lost: change it with 'corrosion exec', or remove it first with 'corrosion config rm'");
                }
            } else if (!other.place().equals(target.place())) {
                if (overrides(other.place()) && (covers(key, other.name()) || covers(other.name(), key))) {
                    overriding.add(other);
                }
            } else if (!other.equals(target) && covers(other.name(), key)) {
                if (!covers(key, other.name())) {
                    throw new CorrosionException("the row " + other.name() + " has the whole list and would hide " + key
                            + ": set that row, or remove it first with 'corrosion config rm'");
                }
                spellings.add(other); // not removed, since a placeholder may need this spelling
            }
        }
        client.write(Stream.concat(Stream.of(target), spellings.stream())
                .map(row -> scope.put(row.place(), row.name(), value))
                .toArray(Statement[]::new));
        output.printForPrograms(ConfigCommand.VALUE, key, value);
        ConfigCommand.note(output, "Other spellings of the key were set, too", spellings);
        ConfigCommand.note(output, "These rows override the value where they apply", overriding);
        return SUCCESS;
    }

    /** Returns whether the second key is the first in any spelling, or an element of it. */
    private static boolean covers(String whole, String part) {
        String name = ConfigDocument.setting(whole, Set.of());
        return ConfigDocument.setting(part, Set.of(name)).equals(name);
    }

    private boolean overrides(Place other) {
        Place own = scope.place();
        if (other.application().equals(own.application())) {
            return own.profile().isEmpty();
        }
        return own.application().equals(ConfigLayout.SHARED)
                && (own.profile().isEmpty()
                        || other.profile().isEmpty()
                        || other.profile().equals(own.profile()));
    }

    private List<Row> present(CorrosionClient client) {
        try {
            return client.query(Statement.of(
                    "SELECT application, profile, key, format FROM config WHERE namespace = ? AND value IS NOT NULL ORDER BY 1, 2, 3",
                    scope.namespace()));
        } catch (LacksScopeReadException e) {
            return List.of();
        }
    }
}
