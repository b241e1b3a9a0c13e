package dev.corrosion.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpServer;
import dev.corrosion.Statement;
import dev.corrosion.build.Seeds;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.boot.Banner;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.logging.LogLevel;
import org.springframework.boot.logging.LoggerConfiguration;
import org.springframework.boot.logging.LoggingSystem;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.http.client.ReactorResourceFactory;

/**
 * Changes the table at random, and after each change starts the same application without Corrosion, with the values as plain properties.
 * The running application must reject exactly the values with which that start fails, and otherwise behave like the started one.
 */
@Tag("long")
@Tag("nightly")
@ExtendWith(OutputCaptureExtension.class)
class FreshStartOracleTests {

    private static final Pattern VERDICT = Pattern.compile("Applied configuration changes|Rejected the change");

    private final LoggingSystem logging = LoggingSystem.get(getClass().getClassLoader());

    static Stream<Arguments> runs() {
        return Seeds.upTo("config", 1, 20)
                .boxed()
                .flatMap(seed -> Stream.of(
                        Arguments.of(seed, null, 50),
                        Arguments.of(seed, Gateway.WEBFLUX, 10),
                        Arguments.of(seed, Gateway.WEBMVC, 10)));
    }

    @ParameterizedTest(name = "seed {0}, gateway {1}")
    @MethodSource("runs")
    void behavesLikeAFreshStartWithTheLastAcceptedValues(
            long seed, @Nullable Gateway gateway, int steps, @TempDir Path directory, CapturedOutput log)
            throws IOException {
        Random random = new Random(seed);
        HttpServer backend = Gateway.backend();
        Map<String, List<String>> values = gateway == null ? EveryKindOfBean.VALUES : routeValues(gateway);
        Map<String, String> accepted = gateway == null ? new TreeMap<>() : gateway.routes(backend);
        // Some rows exist at the start, so that their defaults are not simply what the beans have.
        EveryKindOfBean.VALUES.forEach((key, its) -> {
            if (its.size() > 1 && random.nextInt(3) == 0) {
                accepted.put(key, its.get(0));
            }
        });
        try (Fleet fleet = new Fleet(directory, ConfigTable.SCHEMA.sql())) {
            replaceTable(fleet, accepted);
            String expected = freshStart(gateway, accepted).orElseThrow();
            ConfigurableApplicationContext app = fleet.run(EveryKindOfBean.class, arguments(gateway));
            for (int step = 0; step < steps; step++) {
                Map<String, String> rows = new TreeMap<>(accepted);
                rows.put("step", String.valueOf(step));
                for (int i = random.nextInt(3); i >= 0; i--) {
                    String key = List.copyOf(values.keySet()).get(random.nextInt(values.size()));
                    List<String> its = Objects.requireNonNull(values.get(key));
                    int choice = random.nextInt(its.size() + 1);
                    rows.compute(key, (same, old) -> choice == its.size() ? null : its.get(choice));
                }
                Optional<String> fresh = freshStart(gateway, rows);
                int position = log.getOut().length();
                replaceTable(fleet, rows);
                String verdict = await().until(() -> verdict(log, position), found -> !found.isEmpty());

                String change = "from " + accepted + "\nto   " + rows;
                assertThat(verdict).as(change).startsWith(fresh.isPresent() ? "Applied" : "Rejected");
                if (fresh.isPresent()) {
                    expected = fresh.get();
                    accepted.clear();
                    accepted.putAll(rows);
                }
                String behaviour = expected;
                await().untilAsserted(() ->
                        assertThat(describe(gateway, app)).as(change).isEqualTo(behaviour));
            }
        } finally {
            backend.stop(0);
        }
    }

    private static Map<String, List<String>> routeValues(Gateway gateway) {
        return new TreeMap<>(Map.of(
                gateway.route(0) + "filters[0]",
                List.of("StripPrefix=2", "PrefixPath=/p", "StripPrefx=1"),
                gateway.route(1) + "filters[0]",
                List.of("StripPrefix=1", "SetPath=/s", "StripPrefix=x"),
                gateway.route(1) + "filters[1]",
                List.of("PrefixPath=/q", "PrefixPath=/r"),
                gateway.route(1) + "predicates[0]",
                List.of("Path=/r1/**", "Path=/other/**", "Pth=/r1/**"),
                "limit",
                List.of("1", "x")));
    }

    private static String[] arguments(@Nullable Gateway gateway) {
        return gateway == null ? new String[0] : gateway.arguments();
    }

    private static void replaceTable(Fleet fleet, Map<String, String> rows) {
        List<Statement> statements = new ArrayList<>(List.of(Statement.of("DELETE FROM config")));
        rows.forEach((key, value) ->
                statements.add(Statement.of("INSERT INTO config (key, value) VALUES (?, ?)", key, value)));
        Fleet.write(fleet.peer, statements.toArray(Statement[]::new));
    }

    private static String verdict(CapturedOutput log, int position) {
        Matcher found = VERDICT.matcher(log.getOut());
        return found.find(position)
                ? log.getOut().substring(found.start()).lines().findFirst().orElseThrow()
                : "";
    }

    /** Returns the behaviour; empty if the start fails. Loggers are shared in a JVM, so their levels are put back afterwards. */
    private Optional<String> freshStart(@Nullable Gateway gateway, Map<String, String> rows) {
        Map<String, @Nullable LogLevel> levels = levels();
        levels.keySet().forEach(logger -> logging.setLogLevel(logger, null));
        try (ConfigurableApplicationContext app = new SpringApplicationBuilder(Fleet.App.class, EveryKindOfBean.class)
                .web(WebApplicationType.NONE)
                .bannerMode(Banner.Mode.OFF)
                .logStartupInfo(false)
                .properties(new HashMap<String, Object>(rows))
                .properties("corrosion.enabled=false")
                .initializers((GenericApplicationContext context) ->
                        context.registerBean(ReactorResourceFactory.class, FreshStartOracleTests::ownEventLoops))
                .run(arguments(gateway))) {
            // Gateway for WebFlux starts with a wrong route, and then fails each request.
            return Optional.of(describe(gateway, app)).filter(behaviour -> !behaviour.contains("status 500"));
        } catch (RuntimeException e) {
            return Optional.empty();
        } finally {
            levels.forEach(logging::setLogLevel);
        }
    }

    /** The stop of an application would otherwise close the global event loops, which the running one uses. */
    private static ReactorResourceFactory ownEventLoops() {
        ReactorResourceFactory resources = new ReactorResourceFactory();
        resources.setUseGlobalResources(false);
        resources.setShutdownQuietPeriod(Duration.ZERO);
        return resources;
    }

    private String describe(@Nullable Gateway gateway, ApplicationContext app) {
        return EveryKindOfBean.describe(app) + "\n" + levels() + "\n"
                + (gateway == null ? "" : Gateway.call(app, "/r0/a/b") + " " + Gateway.call(app, "/r1/a/b"));
    }

    private Map<String, @Nullable LogLevel> levels() {
        Map<String, @Nullable LogLevel> levels = new TreeMap<>();
        for (String logger : EveryKindOfBean.LOGGERS) {
            LoggerConfiguration configuration = logging.getLoggerConfiguration(logger);
            levels.put(logger, configuration == null ? null : configuration.getConfiguredLevel());
        }
        return levels;
    }
}
