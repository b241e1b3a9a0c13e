package dev.corrosion.http.template;

import dev.corrosion.Corrosion;
import dev.corrosion.CorrosionOptions;
import dev.corrosion.client.ClientOptions;
import dev.corrosion.client.CorrosionClient;
import dev.corrosion.http.HttpApi;
import dev.corrosion.http.HttpApiOptions;
import dev.corrosion.http.server.HttpServer;
import dev.corrosion.http.server.HttpServerOptions;
import dev.corrosion.spring.CorrosionConversions;
import dev.corrosion.spring.CorrosionJson;
import dev.corrosion.spring.CorrosionTemplate;
import dev.corrosion.spring.LiveStreams;
import java.lang.reflect.Type;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.springframework.jdbc.core.simple.JdbcClient;
import tools.jackson.databind.json.JsonMapper;

/** One node, with the ways to its tables: a template in its process, a template of a client, and JDBC. */
final class Ways implements AutoCloseable {

    enum Way {
        EMBEDDED,
        AGENT
    }

    private static final CorrosionJson JSON = new CorrosionJson() {
        @Override
        public String write(Object value) {
            return JsonMapper.shared().writeValueAsString(value);
        }

        @Override
        public Object read(String json, Type type) {
            return JsonMapper.shared().readValue(json, JsonMapper.shared().constructType(type));
        }
    };

    final JdbcClient jdbc;

    private final Corrosion node;
    private final HttpApi api;
    private final HttpServer server;
    private final CorrosionTemplate embedded;
    private final CorrosionTemplate agent;

    Ways(Path directory, String schema) {
        node = Corrosion.open(CorrosionOptions.builder()
                .database(directory.resolve("node.db"))
                .schema(schema)
                .port(0)
                .build());
        api = new HttpApi(node, HttpApiOptions.DEFAULT);
        server = HttpServer.start(api, HttpServerOptions.of("127.0.0.1", 0));
        jdbc = JdbcClient.create(node.dataSource());
        embedded = template(node);
        Duration patient = Duration.ofMinutes(2);
        agent = template(CorrosionClient.connect(
                ClientOptions.of(List.of("127.0.0.1:" + server.address().getPort()))
                        .withTimeouts(patient, patient)));
    }

    private static CorrosionTemplate template(Corrosion corrosion) {
        return new CorrosionTemplate(corrosion, new LiveStreams(), new CorrosionConversions(JSON, List.of()));
    }

    CorrosionTemplate of(Way way) {
        return way == Way.EMBEDDED ? embedded : agent;
    }

    @Override
    public void close() {
        agent.close();
        agent.corrosion().close();
        embedded.close();
        server.close();
        api.close();
        node.close();
    }
}
