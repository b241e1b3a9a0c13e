package dev.corrosion.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.corrosion.CorrosionOptions;
import dev.corrosion.Statement;
import dev.corrosion.spring.autoconfigure.settings.CorrosionProperties;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.cloud.context.config.annotation.RefreshScope;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Primary;

/** Tests what a writer of the table cannot do to an application. */
@Tag("medium")
@ExtendWith(OutputCaptureExtension.class)
class PrivilegeTests {

    private static final String SECRET = "c2VjcmV0LW9mLXRoZS1jbHVzdGVy";
    private static final String TOKEN = "dG9rZW4tb2YtYW4tb3BlcmF0b3I";

    private final Path directory;
    private final Fleet fleet;

    PrivilegeTests(@TempDir Path directory) {
        this.directory = directory;
        fleet = new Fleet(
                directory, ConfigTable.SCHEMA.sql(), CorrosionOptions.builder().secret(SECRET));
    }

    @AfterEach
    void close() {
        fleet.close();
    }

    private ConfigurableApplicationContext run(String... more) {
        Stream<String> arguments = Stream.of(
                "--CLUSTER_SECRET=" + SECRET,
                "--corrosion.security.secret=${CLUSTER_SECRET}",
                "--corrosion.http.tokens[0].name=operator",
                "--corrosion.http.tokens[0].token=" + TOKEN,
                "--corrosion.http.tokens[0].scopes=read",
                "--command-line=java -Dsecret=" + SECRET + " -jar app.jar");
        return fleet.run(Beans.class, Stream.concat(arguments, Stream.of(more)).toArray(String[]::new));
    }

    private void assertRejected(String reason, String... rows) {
        fleet.set(rows);
        fleet.awaitRejection(reason);
        fleet.set(Stream.of(rows).map(row -> row.split("=", 2)[0]).toArray(String[]::new));
        await().until(() -> fleet.rejections().isEmpty());
    }

    @Test
    void placeholdersDoNotReachSecretsUnderAnyName(CapturedOutput output) {
        ConfigurableApplicationContext app = run();
        for (String value : List.of(
                "${corrosion.security.secret}",
                "a ${CLUSTER_SECRET} b",
                "${unknown:${corrosion.http.tokens[0].token}}",
                "${command-line}",
                "${${name}}",
                "\\${corrosion.security.secret}")) {
            assertRejected(
                    "note: a placeholder in the value refers to a secret", "name=CLUSTER_SECRET", "note=" + value);
        }
        fleet.set("note=${spring.application.name}");
        await().until(() -> app.getBean(Text.class).text().equals("orders"));
        app.close();

        fleet.set("note=${corrosion.security.secret}");
        assertThatThrownBy(this::run).isInstanceOf(Rejection.class);
        assertThat(output)
                .contains("The value of note in table config is refused")
                .doesNotContain(SECRET, TOKEN);
    }

    @Test
    void rowsAddNoCodeToExpressionsUnlessTheApplicationAllowsIt() {
        ConfigurableApplicationContext app = run("--other=#{2*3}");
        String reason = ": Spring would run the value";
        assertRejected("note" + reason, "note=#{6*7}");
        assertRejected("note" + reason, "hash=#", "note=${hash}{6*7}");
        assertRejected("note, suffix" + reason, "note=#", "suffix={6*7}");
        assertRejected("hosts" + reason, "hosts=' + T(Math).abs(-42) + '");
        assertRejected("limits" + reason, "limits={a: environment['CLUSTER_SECRET']}");

        fleet.set("hosts=a,b(1)", "limits={a: -1, 'b': {2, 3}}");
        await().untilAsserted(() ->
                assertThat(app.getBean("computed", Text.class).text()).isEqualTo("[a, b(1)] {a=-1, b=[2, 3]} 6"));
        app.close();

        fleet.set("note=#{6*7}", "corrosion.config.allow-expressions=true");
        assertThatThrownBy(this::run).isInstanceOf(Rejection.class);
        assertThat(run("--corrosion.config.allow-expressions=true")
                        .getBean(Text.class)
                        .text())
                .isEqualTo("42");
    }

    @Test
    void propertiesOfTheNodeAreIgnoredInAnySpellingAndBehindPlaceholders(CapturedOutput output) {
        List<String> ignored = List.of(
                "corrosion.node.dataDirectory=" + directory.resolve("elsewhere"),
                "corrosion.cluster.id=7",
                "corrosion.security.accepted-secrets[0]=" + TOKEN,
                "corrosion.http.port=0",
                "corrosion.discovery.consul.bridge.url=http://127.0.0.1:1",
                "spring.ssl.bundle.pem.api.truststore.certificate=other.crt",
                "region=moon");
        fleet.set(ignored.toArray(String[]::new));
        fleet.set("corrosion.subscription.max-rows=7", "spring.ssl.bundle.watch.file.quiet-period=3s");
        fleet.peer.write(Statement.of(
                "INSERT INTO config (key, format, value) VALUES ('a.yml', 'yaml', 'corrosion: {enabled: false}')"));
        ConfigurableApplicationContext app =
                run("--corrosion.node.region=${region:earth}", "--corrosion.postgres.ssl.bundle=api");
        await().until(() -> output.getAll().contains("Ignoring corrosion.enabled of"));

        assertThat(ignored).map(row -> row.split("=", 2)[0]).allSatisfy(key -> {
            assertThat(app.getEnvironment().getProperty(key)).isNull();
            assertThat(output).contains("Ignoring " + key + " of corrosion:default/application");
        });
        assertThat(directory.resolve("elsewhere")).doesNotExist();
        assertThat(app.getBean(CorrosionProperties.class).node().region()).isEqualTo("earth");
        assertThat(app.getEnvironment().getProperty("corrosion.subscription.max-rows"))
                .isEqualTo("7");
        assertThat(app.getEnvironment().getProperty("spring.ssl.bundle.watch.file.quiet-period"))
                .isEqualTo("3s");
    }

    @Configuration(proxyBeanMethods = false)
    static class Beans {

        @Bean
        @Primary
        @RefreshScope
        Text note(@Value("${note:}${suffix:}") String note) {
            return new Text(note);
        }

        @Bean
        @RefreshScope
        Text computed(
                @Value("#{'${hosts:}'.split(',')}") List<String> hosts,
                @Value("#{${limits:{:}}}") Map<String, Object> limits,
                @Value("${other:}") String other) {
            return new Text(hosts + " " + limits + " " + other);
        }
    }
}
