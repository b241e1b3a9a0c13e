package dev.corrosion.benchmarks.discovery;

import dev.corrosion.Corrosion;
import dev.corrosion.Statement;
import dev.corrosion.benchmarks.support.Answers;
import dev.corrosion.benchmarks.support.Nodes;
import dev.corrosion.benchmarks.support.Usage;
import dev.corrosion.discovery.catalog.CatalogTables;
import dev.corrosion.discovery.catalog.LiveCatalog;
import dev.corrosion.discovery.consul.ConsulAgentApi;
import dev.corrosion.discovery.foreign.ForeignRegistry;
import dev.corrosion.http.HttpApi;
import dev.corrosion.http.HttpApiOptions;
import dev.corrosion.http.server.HttpServer;
import dev.corrosion.http.server.HttpServerOptions;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Node process that serves Consul's API, as an agent does. */
public final class ConsulApiNode implements Answers.Answerer {

    /** Name of the internal subcommand. */
    public static final String COMMAND = "consul-api-node";

    private static final int TRANSACTION = 500;

    private static final String FILL = """
            WITH RECURSIVE n(i) AS (SELECT ? UNION ALL SELECT i + 1 FROM n WHERE i + 1 < ?)
            INSERT INTO services (instance_id, service, node_id, node_started, host, port, tags, metadata, status)
            SELECT 'other-' || i, 'other' || (i / 10), ?, ?, '127.2.' || (i / 250 % 250) || '.' || (i % 250 + 1), 8000,
                '["a"]', '{"zone":"z"}', 'UP' FROM n""";

    private final Path directory;
    private @Nullable Corrosion node;

    public ConsulApiNode(Path directory) {
        this.directory = directory;
    }

    @Override
    public String answer(String question, List<String> words) {
        return switch (question) {
            case "open" -> open(words);
            case "fill" -> fill(Integer.parseInt(words.get(0)));
            case "usage" -> Usage.now(Map.of("heap", 0L)).toLine();

            default -> throw new IllegalArgumentException("unknown request");
        };
    }

    /** Parameters: secret, seed node. Returns the address of the node and the port of its API, which end with the process. */
    private String open(List<String> words) {
        Corrosion opened = Corrosion.open(
                Nodes.options(directory, CatalogTables.SCHEMA.sql(), words).build());
        node = opened;
        ForeignRegistry registry = new ForeignRegistry(opened);
        registry.start();
        HttpApi api = new HttpApi(
                opened,
                HttpApiOptions.DEFAULT,
                List.of(new ConsulAgentApi(opened, registry, "default", "dc1", LiveCatalog.complete(opened))));
        HttpServer server = HttpServer.start(api, HttpServerOptions.of("127.0.0.1", 0));
        return Nodes.address(opened) + " " + server.address().getPort();
    }

    private String fill(int instances) {
        Corrosion opened = Nodes.opened(node);
        long started = opened.status().startedAt().toEpochMilli();
        for (int first = 0; first < instances; first += TRANSACTION) {
            int end = Math.min(instances, first + TRANSACTION);
            opened.write(Statement.of(FILL, first, end, opened.actorId().toString(), started));
        }
        return "ok";
    }
}
