package dev.corrosion.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.cloud.context.scope.GenericScope;
import org.springframework.context.ConfigurableApplicationContext;

/** Tests changes of routes in both gateways, while requests arrive. */
@Tag("medium")
class RouteChangeTests {

    @ParameterizedTest
    @EnumSource
    void typoIsRejectedAndNoRequestFails(Gateway kind, @TempDir Path directory) throws IOException {
        HttpServer backend = Gateway.backend();
        ExecutorService callers = Executors.newFixedThreadPool(2);
        try (Fleet fleet = new Fleet(directory, ConfigTable.SCHEMA.sql())) {
            fleet.set(kind.routes(backend).entrySet().stream()
                    .map(String::valueOf)
                    .toArray(String[]::new));
            ConfigurableApplicationContext gateway = fleet.run(Fleet.App.class, kind.arguments());
            assertThat(Gateway.call(gateway, "/r1/a/b")).isEqualTo("/a/b");
            Set<String> answers = ConcurrentHashMap.newKeySet();
            List<Future<?>> load = Stream.<Future<?>>generate(() -> callers.submit(() -> {
                        while (!callers.isShutdown()) {
                            answers.add(Gateway.call(gateway, "/r0/a/b"));
                        }
                    }))
                    .limit(2)
                    .toList();

            String filter = kind.route(1) + "filters[0]";
            fleet.set(filter + "=StripPrefx=2");
            fleet.awaitRejection(filter + ": ");
            assertThat(Gateway.call(gateway, "/r1/a/b")).isEqualTo("/a/b");
            assertThat(gateway.getBean(GenericScope.class).getErrors()).isEmpty();

            fleet.set(filter + "=StripPrefix=2");
            await().until(() -> fleet.rejections().isEmpty()
                    && Gateway.call(gateway, "/r1/a/b").equals("/b"));
            callers.shutdown();
            assertThat(load).allSatisfy(Future::get);
            assertThat(answers).containsExactly("/a/b");
        } finally {
            callers.shutdown();
            backend.stop(0);
        }
    }
}
