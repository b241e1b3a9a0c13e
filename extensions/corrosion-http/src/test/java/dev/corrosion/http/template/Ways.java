package dev.corrosion.http.template;

import dev.corrosion.Corrosion;
import dev.corrosion.client.ClientOptions;
import dev.corrosion.client.CorrosionClient;
import dev.corrosion.http.HttpApiOptions;
import dev.corrosion.http.server.TestServer;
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

    private final TestServer server;
    private final CorrosionTemplate embedded;
    private final CorrosionTemplate agent;

    Ways(Path directory, String schema) {
        server = TestServer.start(directory, HttpApiOptions.DEFAULT, schema);
        jdbc = JdbcClient.create(server.corrosion.dataSource());
        embedded = template(server.corrosion);
        Duration patient = Duration.ofMinutes(2);
        agent = template(CorrosionClient.connect(
                ClientOptions.of(List.of("127.0.0.1:" + server.server.address().getPort()))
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
    }
}
