package dev.corrosion.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.corrosion.Corrosion;
import dev.corrosion.Statement;
import dev.corrosion.browser.Chromium;
import dev.corrosion.browser.Tab;
import dev.corrosion.http.autoconfigure.HttpServerLifecycle;
import dev.corrosion.spring.CorrosionSchema;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.assertj.core.api.SoftAssertions;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.data.jdbc.autoconfigure.DataJdbcRepositoriesAutoConfiguration;
import org.springframework.boot.data.jpa.autoconfigure.DataJpaRepositoriesAutoConfiguration;
import org.springframework.boot.hibernate.autoconfigure.HibernateJpaAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** Tests that {@code corrosion import} reads back the file that a browser has saved from the console. */
@NullUnmarked
@Tag("browser")
class ConsoleExportBrowserTests {

    private static final List<String> TEXTS = List.of(
            "",
            "Grüße 😀",
            "a,b;\"c\"\r\nd",
            " padded ",
            "=1+2",
            "'=1",
            "#1",
            "7",
            "-1.5",
            "007",
            "\\x00ff",
            "\\text:a",
            "\\integer:1");

    @Test
    void importRestoresEveryValue(@TempDir Path directory) throws IOException {
        try (ConfigurableApplicationContext app = start(directory);
                Chromium chromium =
                        Chromium.start(Path.of(System.getProperty("browser")), Path.of("target", "export.log"));
                Tab tab = chromium.open()) {
            Corrosion node = app.getBean(Corrosion.class);
            fill(node);
            tab.saveDownloadsIn(directory);
            tab.navigate("http://127.0.0.1:" + app.getEnvironment().getProperty("local.server.port")
                    + "/corrosion/#sql/SELECT%20*%20FROM%20things");
            await().ignoreExceptions().until(() -> tab.isTrue("document.querySelector('#login:not([hidden])')"));
            tab.type("#token", Files.readString(Path.of(node.status().database() + ".token-console")));
            tab.click("#login .primary");
            await().until(() -> !tab.value("#query").isEmpty());

            tab.click("#sql-export");
            Path file = directory.resolve("corrosion.csv");
            await().until(() -> Files.exists(file) && Files.size(file) > 0);
            StringWriter errors = new StringWriter();
            int status = CorrosionCommand.create()
                    .setErr(new PrintWriter(errors, true))
                    .execute(
                            "import",
                            "copies",
                            file.toString(),
                            "--agent=http://127.0.0.1:"
                                    + app.getBean(HttpServerLifecycle.class).port());

            assertThat(status).as(errors.toString()).isZero();
            SoftAssertions all = new SoftAssertions();
            all.assertThat(Files.readString(file)).startsWith("\uFEFFid,");
            all.assertThat(values(node, "copies")).hasSize(TEXTS.size() + 4).isEqualTo(values(node, "things"));
            all.assertAll();
        }
    }

    private static void fill(Corrosion node) {
        List<Statement> inserts = new ArrayList<>();
        for (String text : TEXTS) {
            inserts.add(Statement.of("INSERT INTO things VALUES (?1, ?2, ?2, NULL)", inserts.size(), text));
        }
        inserts.add(Statement.of("""
                INSERT INTO things VALUES (101, NULL, unhex(replace(hex(zeroblob(20)), '0', 'fe')), 0.1), (102, NULL, x'', 1e300),
                    (103, NULL, 9007199254740993, -2.0), (104, NULL, 2.0, NULL)"""));
        node.write(inserts.toArray(Statement[]::new));
    }

    /** Returns the rows as SQL literals, which show the type of each value. */
    private static List<Object> values(Corrosion node, String table) {
        return node
                .query(Statement.of("SELECT concat_ws(' ', id, quote(name), quote(content), quote(weight)) FROM "
                        + table + " ORDER BY id"))
                .stream()
                .map(row -> row.get(0))
                .toList();
    }

    private static ConfigurableApplicationContext start(Path directory) {
        return new SpringApplicationBuilder(App.class)
                .web(WebApplicationType.REACTIVE)
                .run(
                        "--spring.config.name=none",
                        "--spring.application.name=things",
                        "--server.address=127.0.0.1",
                        "--server.port=0",
                        "--spring.datasource.url=jdbc:sqlite::memory:",
                        "--corrosion.node.data-directory=" + directory.resolve("data"),
                        "--corrosion.schema.locations=",
                        "--corrosion.cluster.host=127.0.0.1",
                        "--corrosion.cluster.port=0",
                        "--corrosion.console.enabled=true",
                        "--corrosion.http.port=0");
    }

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration(
            exclude = {
                HibernateJpaAutoConfiguration.class,
                DataJpaRepositoriesAutoConfiguration.class,
                DataJdbcRepositoriesAutoConfiguration.class
            })
    static class App {

        @Bean
        static CorrosionSchema schema() {
            String columns = " (id INTEGER NOT NULL PRIMARY KEY, name TEXT, content BLOB, weight REAL);";
            return new CorrosionSchema("things", "CREATE TABLE things" + columns + "CREATE TABLE copies" + columns);
        }
    }
}
