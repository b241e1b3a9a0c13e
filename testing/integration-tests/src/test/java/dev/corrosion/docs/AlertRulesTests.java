package dev.corrosion.docs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.corrosion.build.Project;
import dev.corrosion.spring.listener.OncePerCluster;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration;
import org.springframework.cloud.client.loadbalancer.LoadBalanced;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.web.client.RestClient;
import org.yaml.snakeyaml.Yaml;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** The alerting rules name metrics, labels and pages that exist. {@code .ci/alert-rules} tests when they fire. */
@NullUnmarked
class AlertRulesTests {

    private static final Path DOCS = Project.ROOT.resolve("docs");

    /** Labels that Prometheus adds. */
    private static final List<String> TARGET_LABELS = List.of("job", "instance");

    private record Rule(String name, String expression, String summary) {}

    private static List<Rule> rules() throws IOException {
        JsonNode file = JsonMapper.shared()
                .valueToTree(new Yaml().load(Files.readString(DOCS.resolve("prometheus/alerts.yml"))));
        return file.findParents("alert").stream()
                .map(rule -> new Rule(
                        rule.get("alert").asString(),
                        rule.get("expr").asString(),
                        rule.at("/annotations/summary").asString()))
                .toList();
    }

    @Test
    void manualListsAndPromtoolFiresEachAlert() throws IOException {
        List<String> names = rules().stream().map(Rule::name).toList();

        assertThat(groups("\\| `(Corrosion\\w+)` \\|", Files.readString(DOCS.resolve("reference/metrics.md"))))
                .isNotEmpty()
                .containsExactlyInAnyOrderElementsOf(names);
        assertThat(groups("alertname=\"(\\w+)\"", Files.readString(DOCS.resolve("prometheus/alerts-test.yml"))))
                .hasSameElementsAs(names);
    }

    @Test
    void eachSummaryEndsWithAPageOfTheManual() throws IOException {
        for (Rule rule : rules()) {
            assertThat(rule.summary()).as(rule.name()).containsPattern("See docs/\\S+$");
            String[] link = rule.summary().replaceFirst(".*See docs/", "").split("#", 2);
            Path page = DOCS.resolve(link[0]);

            assertThat(page).as(rule.name()).isRegularFile();
            if (link.length > 1) {
                assertThat(MarkdownPage.parse(page, Files.readAllLines(page)).anchors())
                        .as("headings of %s for %s", link[0], rule.name())
                        .contains(link[1]);
            }
        }
    }

    @Test
    @Tag("medium")
    void metricsAndLabelsAreExported(@TempDir Path directory) throws IOException {
        List<String> series = scrape(directory).lines().toList();

        assertThat(rules())
                .allSatisfy(rule ->
                        assertThat(unknown(rule, series)).as(rule.name()).isEmpty());
    }

    @Test
    void wrongNamesAreFound() {
        Rule rule = new Rule(
                "Wrong",
                "max by (job, kind) (corrosion_a{state=~\"up|gone\"}) and ignoring (state) corrosion_b",
                "{{ $labels.instance }} {{ $labels.queue }}");

        assertThat(unknown(rule, List.of("corrosion_a{state=\"up\"} 1", "corrosion_b_total 1")))
                .containsExactlyInAnyOrder("corrosion_a{state=\"gone\"}", "corrosion_b", "kind", "queue");
    }

    /** Returns the metrics, labels and values of labels that the rule names, and the lines of a scrape lack. */
    private static List<String> unknown(Rule rule, List<String> scrape) {
        List<String> unknown = new ArrayList<>();
        List<String> labels = new ArrayList<>(TARGET_LABELS);
        for (MatchResult selector : matches("(corrosion\\w+)(\\{[^}]*}|)", rule.expression())) {
            String metric = selector.group(1);
            List<String> series = scrape.stream()
                    .filter(line -> line.startsWith(metric + "{") || line.startsWith(metric + " "))
                    .toList();
            if (series.isEmpty()) {
                unknown.add(metric);
            }
            series.forEach(line -> labels.addAll(groups("(\\w+)=\"", line)));
            for (MatchResult matcher : matches("(\\w+)[=!~]+\"([^\"]*)\"", selector.group(2))) {
                for (String value : matcher.group(2).split("\\|", -1)) {
                    String label = matcher.group(1) + "=\"" + value + "\"";
                    if (series.stream().noneMatch(line -> line.contains("{" + label) || line.contains("," + label))) {
                        unknown.add(metric + "{" + label + "}");
                    }
                }
            }
        }
        Stream.concat(
                        groups("\\b(?:by|without|on|ignoring) *\\(([^)]*)\\)", rule.expression()).stream()
                                .flatMap(list -> groups("(\\w+)", list).stream()),
                        groups("\\$labels\\.(\\w+)", rule.summary()).stream())
                .filter(label -> !labels.contains(label))
                .forEach(unknown::add);
        return unknown;
    }

    private static List<MatchResult> matches(String pattern, String text) {
        return Pattern.compile(pattern).matcher(text).results().toList();
    }

    private static List<String> groups(String pattern, String text) {
        return matches(pattern, text).stream().map(match -> match.group(1)).toList();
    }

    @EnableAutoConfiguration(exclude = DataSourceAutoConfiguration.class)
    @Import(Task.class)
    static class Application {

        @Bean
        @LoadBalanced
        RestClient.Builder balanced() {
            return RestClient.builder();
        }
    }

    static class Task {

        @Scheduled(cron = Scheduled.CRON_DISABLED)
        @OncePerCluster("task")
        void run() {}
    }

    /** Returns the metrics of an application that has a listener, and has called itself through the load balancer. */
    private static String scrape(Path directory) {
        try (ConfigurableApplicationContext context = new SpringApplicationBuilder(Application.class)
                .run(
                        "--spring.config.name=none",
                        "--spring.application.name=orders",
                        "--server.address=127.0.0.1",
                        "--server.port=0",
                        "--corrosion.discovery.hostname=127.0.0.1",
                        "--corrosion.node.data-directory=" + directory,
                        "--corrosion.cluster.host=127.0.0.1",
                        "--corrosion.cluster.port=0")) {
            RestClient client =
                    context.getBean("balanced", RestClient.Builder.class).build();
            await().ignoreExceptions().until(() -> client.get()
                    .uri("http://orders/actuator")
                    .retrieve()
                    .toBodilessEntity()
                    .getStatusCode()
                    .is2xxSuccessful());
            return context.getBean(PrometheusMeterRegistry.class).scrape();
        }
    }
}
