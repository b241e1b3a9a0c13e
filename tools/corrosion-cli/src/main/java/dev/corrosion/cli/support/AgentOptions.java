package dev.corrosion.cli.support;

import dev.corrosion.client.ClientOptions;
import dev.corrosion.client.CorrosionClient;
import dev.corrosion.internal.DatabaseNames;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Options for connecting to a node. */
public final class AgentOptions {

    public static final Duration CONNECT = Duration.ofSeconds(3);
    private static final Duration REQUEST = Duration.ofSeconds(60);

    @Option(
            names = {"-a", "--agent"},
            paramLabel = "URL",
            defaultValue = "${env:CORROSION_AGENT:-http://127.0.0.1:8788}",
            description =
                    "HTTP API of an agent, or corrosion.http.port of an application; several are separated by commas."
                            + " Environment variable: CORROSION_AGENT. Default: ${DEFAULT-VALUE}",
            split = ",")
    private List<String> agents = List.of();

    @Option(
            names = "--token",
            paramLabel = "TOKEN",
            defaultValue = "${env:CORROSION_AGENT_TOKEN}",
            showDefaultValue = CommandLine.Help.Visibility.NEVER,
            description = "Access token. Environment variable: CORROSION_AGENT_TOKEN")
    private @Nullable String token;

    @Option(
            names = "--database",
            paramLabel = "NAME",
            description = "Named database to use, which the agent must hold. Default: global")
    private @Nullable String database;

    @Spec(Spec.Target.MIXEE)
    private @Nullable CommandSpec command;

    private boolean diagnostics;

    /** Accepts agents that lack the data of their cluster. */
    public void forDiagnostics() {
        diagnostics = true;
    }

    public List<String> agents() {
        return agents;
    }

    public @Nullable String token() {
        return token == null || token.isEmpty() ? null : token;
    }

    /** Returns the name of the selected database, which may be that of the global one; null if none is selected. */
    public @Nullable String database() {
        ClientOptions.of(agents).withDatabase(database); // checks the name
        return database;
    }

    /**
     * Refuses options that would have no effect. Their values from the environment or a file are no error.
     *
     * @param other the option that leaves them without effect, and why
     */
    public void refuse(String other, String... options) {
        CommandLine line = Objects.requireNonNull(command).commandLine();
        for (String option : options) {
            if (line.getParseResult().hasMatchedOption(option)) {
                throw new ParameterException(line, option + " has no effect with " + other + "; leave one of them out");
            }
        }
    }

    /** Returns the addresses of a path of the HTTP API at the agents, for the selected database. */
    public List<URI> addresses(String path) {
        ClientOptions options = ClientOptions.of(agents).withDatabase(database);
        return options.agents().stream()
                .map(agent -> agent.resolve(DatabaseNames.path(options.database(), path)))
                .toList();
    }

    /** Connects to the first agent that answers. */
    public CorrosionClient connect() {
        return connect(agents, CONNECT);
    }

    public CorrosionClient connect(List<String> others, Duration timeout) {
        return connect(others, database, timeout);
    }

    public CorrosionClient connect(List<String> others, @Nullable String selected, Duration timeout) {
        ClientOptions options = ClientOptions.of(others)
                .withName("command line")
                .withToken(token())
                .withDatabase(selected)
                .withTimeouts(timeout, REQUEST);
        return diagnostics ? CorrosionClient.connectForDiagnostics(options) : CorrosionClient.connect(options);
    }

    /** Connects for a command that runs for long: it waits for the agent, and continues when the agent is back. */
    public CorrosionClient connectForLong() {
        return connect(agents, Duration.ofDays(1));
    }
}
