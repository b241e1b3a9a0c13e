package dev.corrosion.cli;

import dev.corrosion.Corrosion;
import dev.corrosion.CorrosionOptions;
import dev.corrosion.Statement;
import dev.corrosion.client.ClientOptions;
import dev.corrosion.client.CorrosionClient;
import dev.corrosion.client.protocol.Operation;
import dev.corrosion.discovery.catalog.CatalogTables;
import dev.corrosion.http.ApiExtension;
import dev.corrosion.http.ApiResponse;
import dev.corrosion.http.HttpApi;
import dev.corrosion.http.HttpApiOptions;
import dev.corrosion.http.server.HttpServer;
import dev.corrosion.http.server.HttpServerOptions;
import dev.corrosion.internal.RefusedPort;
import dev.corrosion.internal.SeedRegistry;
import dev.corrosion.node.NodeProvider;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import picocli.CommandLine;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Sinks;

/** Node with the HTTP API, and the command line that uses it. */
public final class TestAgent implements AutoCloseable {

    public static final String SCHEMA = """
            CREATE TABLE todo (id INTEGER NOT NULL PRIMARY KEY, title TEXT NOT NULL DEFAULT '', weight REAL, data BLOB);
            CREATE TABLE config (namespace TEXT NOT NULL DEFAULT 'default', application TEXT NOT NULL DEFAULT 'application',
                profile TEXT NOT NULL DEFAULT '', key TEXT NOT NULL, value TEXT, format TEXT NOT NULL DEFAULT 'value',
                PRIMARY KEY (namespace, application, profile, key));
            """;

    private static boolean classesLoaded;

    public final Corrosion node;
    public final Path database;
    private final HttpApi api;
    private final Sinks.Many<Operation.PortList> refused =
            Sinks.many().replay().latestOrDefault(Operation.PortList.NONE);
    private final int port;
    private HttpServer server;

    public TestAgent(Path directory) {
        this(directory, "");
    }

    /** @param tables declarations of further tables */
    public TestAgent(Path directory, String tables) {
        this(directory, tables, HttpApiOptions.DEFAULT);
    }

    public TestAgent(Path directory, String tables, HttpApiOptions options) {
        this(directory, tables, options, Corrosion::open);
    }

    /** Starts the only holder of a named database. Clients do not select it by its name. */
    public static TestAgent named(Path data, String name, String tables) {
        return new TestAgent(
                data.resolve("databases").resolve(name),
                tables + "CREATE TABLE named_database_moves (name TEXT PRIMARY KEY);",
                HttpApiOptions.DEFAULT,
                options -> new NodeProvider().open(options, new NoOtherHolders()));
    }

    private static final class NoOtherHolders implements SeedRegistry {

        @Override
        public boolean listsHolders() {
            return true;
        }

        @Override
        public OtherHolders otherHolders() {
            return OtherHolders.NONE;
        }

        @Override
        public List<InetSocketAddress> addresses() {
            return List.of();
        }

        @Override
        public void register(InetSocketAddress address) {}

        @Override
        public void close() {}
    }

    /** @param opener opens the node, perhaps with other options */
    public TestAgent(
            Path directory, String tables, HttpApiOptions options, Function<CorrosionOptions, Corrosion> opener) {
        database = directory.resolve("corrosion.db");
        node = opener.apply(CorrosionOptions.builder()
                .database(database)
                .name("first")
                .schema(SCHEMA + tables)
                .schema(CatalogTables.SCHEMA.sql())
                .port(0)
                .build());
        api = new HttpApi(node, options, List.of(new Refusals()));
        server = HttpServer.start(api, HttpServerOptions.of("127.0.0.1", 0));
        port = server.address().getPort();
        loadClasses(node);
    }

    /**
     * Makes the first connection of the JVM with the long timeout of the client. That connection loads the classes of client and
     * server, which takes longer on a busy machine than the command line waits.
     */
    private static synchronized void loadClasses(Corrosion node) {
        if (classesLoaded) {
            return;
        }
        try (HttpApi open = new HttpApi(node, HttpApiOptions.DEFAULT);
                HttpServer server = HttpServer.start(open, HttpServerOptions.of("127.0.0.1", 0))) {
            String address = "127.0.0.1:" + server.address().getPort();
            CorrosionClient.connectForDiagnostics(ClientOptions.of(List.of(address)))
                    .close();
        }
        classesLoaded = true;
    }

    /**
     * Output of a command.
     *
     * @param status exit code
     */
    public record Result(int status, String out, String err) {}

    /** Runs a command that ends by itself, with this agent unless it works on files. */
    public Result run(String... arguments) {
        List<String> all = new ArrayList<>(List.of(arguments));
        if (all.stream().noneMatch(argument -> argument.matches("(?s)--(directory|file)(=.*)?"))) {
            all.add(1, "--agent=http://127.0.0.1:" + port);
        }
        return runWithoutAgent(all.toArray(String[]::new));
    }

    public static Result runWithoutAgent(String... arguments) {
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        CommandLine line = CorrosionCommand.create();
        line.setOut(new PrintWriter(out, true)).setErr(new PrintWriter(err, true));
        int status = line.execute(arguments);
        // CSV ends its lines with CRLF on every system.
        boolean csv = List.of(arguments).contains("--csv");
        return new Result(status, csv ? out.toString() : withLineFeeds(out), withLineFeeds(err));
    }

    private static String withLineFeeds(StringWriter text) {
        return text.toString().replace(System.lineSeparator(), "\n");
    }

    public String address() {
        return "http://127.0.0.1:" + port;
    }

    public void write(String sql, Object... parameters) {
        node.write(Statement.of(sql, parameters));
    }

    public List<Object> values(String sql) {
        return node.query(Statement.of(sql)).stream()
                .flatMap(row -> row.values().stream())
                .toList();
    }

    /** Sets the ports that have refused a connection. */
    void refuse(RefusedPort... ports) {
        refused.tryEmitNext(new Operation.PortList(List.of(ports))).orThrow();
    }

    /** Stands for the catalogue of discovery. */
    private final class Refusals implements ApiExtension {

        @Override
        public List<String> roots() {
            return List.of();
        }

        @Override
        public ApiResponse answer(Call call) {
            throw new UnsupportedOperationException();
        }

        @Override
        public Optional<Flux<Operation.PortList>> refusedPorts() {
            return Optional.of(refused.asFlux());
        }
    }

    void restartServer() {
        server.close();
        server = HttpServer.start(api, HttpServerOptions.of("127.0.0.1", port));
    }

    @Override
    public void close() {
        server.close();
        api.close();
        node.close();
    }
}
