package dev.corrosion.cli;

import dev.corrosion.CorrosionException;
import dev.corrosion.Row;
import dev.corrosion.cli.support.AgentCommand;
import dev.corrosion.cli.support.AgentOptions;
import dev.corrosion.cli.support.Output;
import dev.corrosion.cli.support.Terminal;
import dev.corrosion.internal.DatabaseNames;
import dev.corrosion.internal.access.TokenFile;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.json.JsonFactory;

/** {@code corrosion reload}. */
@Command(
        name = "reload",
        mixinStandardHelpOptions = true,
        description =
                "Applies new and changed schema files of the node without a restart. If one is invalid, nothing changes.")
final class ReloadCommand implements Callable<Integer> {

    private static final int TIMEOUT = (int) Duration.ofMinutes(10).toMillis();
    private static final int OK = 200;
    private static final List<String> COLUMNS = List.of("step");

    @Mixin
    private final AgentOptions agent = new AgentOptions();

    @Mixin
    private final Output output = new Output();

    @Override
    public Integer call() throws IOException {
        return reload(agent.token(), true);
    }

    private int reload(@Nullable String token, boolean first) throws IOException {
        HttpURLConnection connection = connect(token);
        int status;
        try {
            status = connection.getResponseCode();
        } catch (IOException e) {
            throw noAgent(e);
        }
        String stored =
                TokenFile.read(URI.create(connection.getURL().toString()), connection.getHeaderField(TokenFile.HEADER));
        if (stored != null && first) {
            connection.disconnect();
            return reload(stored, false);
        }
        InputStream body = status == OK ? connection.getInputStream() : connection.getErrorStream();
        String text = body == null ? "" : new String(body.readAllBytes(), StandardCharsets.UTF_8);
        if (status != OK) {
            String faults = "corrosion: the schema was not changed: " + String.join("", strings(text));
            faults.lines().forEach(line -> output.err().println(Terminal.printable(line)));
            return AgentCommand.FAILURE;
        }
        List<String> steps = strings(text);
        if (!output.isForPeople()) {
            output.print(
                    COLUMNS, steps.stream().map(step -> Row.of(COLUMNS, step)).toList());
        } else if (steps.isEmpty()) {
            output.out().println("Nothing to change.");
        } else {
            steps.forEach(step -> output.out().println(Terminal.printable(step)));
        }
        return AgentCommand.SUCCESS;
    }

    /** Connects to the first agent that accepts the connection. */
    private HttpURLConnection connect(@Nullable String token) throws IOException {
        String only = DatabaseNames.GLOBAL.equals(agent.database()) ? "?named=false" : "";
        IOException failure = null;
        for (URI address : agent.addresses("/v1/schema/reload" + only)) {
            HttpURLConnection connection = (HttpURLConnection) address.toURL().openConnection();
            connection.setRequestMethod("PUT");
            connection.setConnectTimeout((int) AgentOptions.CONNECT.toMillis());
            connection.setReadTimeout(TIMEOUT);
            if (token != null) {
                connection.setRequestProperty("Authorization", "Bearer " + token);
            }
            try {
                connection.connect();
                return connection;
            } catch (IOException e) {
                failure = e;
            }
        }
        throw noAgent(Objects.requireNonNull(failure));
    }

    private CorrosionException noAgent(IOException cause) {
        return new CorrosionException(
                "no agent answers at " + String.join(", ", agent.agents()) + " (" + cause
                        + "): start it, or name another with --agent",
                cause);
    }

    /** Returns all strings in a JSON text, which are the steps or the error. */
    private static List<String> strings(String json) {
        List<String> strings = new ArrayList<>();
        try (JsonParser parser = new JsonFactory().createParser(ObjectReadContext.empty(), json)) {
            for (JsonToken token = parser.nextToken(); token != null; token = parser.nextToken()) {
                if (token == JsonToken.VALUE_STRING) {
                    strings.add(parser.getString());
                }
            }
        } catch (JacksonException e) {
            strings.add(json);
        }
        return strings;
    }
}
