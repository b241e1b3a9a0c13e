package dev.corrosion.docs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.corrosion.build.Project;
import dev.corrosion.spring.CorrosionDatabases;
import dev.corrosion.spring.CorrosionTemplate;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.io.DefaultResourceLoader;
import org.springframework.test.util.ReflectionTestUtils;
import reactor.core.publisher.Flux;

/** Runs the examples of the guides to shared listeners, configuration and named databases. */
@Tag("long")
@ExtendWith(OutputCaptureExtension.class)
class SharedDataGuidesTests {

    private final Path directory;
    private final Path classes;
    private final URLClassLoader examples;
    private @Nullable ConfigurableApplicationContext context;

    @EnableAutoConfiguration
    static class Base {}

    SharedDataGuidesTests(@TempDir Path directory) throws IOException {
        this.directory = directory;
        this.classes = Files.createDirectories(directory.resolve("classes"));
        this.examples = new URLClassLoader(
                new URL[] {classes.toUri().toURL()}, getClass().getClassLoader());
    }

    @AfterEach
    void stop() throws IOException {
        if (context != null) {
            context.close();
        }
        examples.close();
    }

    @Test
    void paidOrderIsMailed(CapturedOutput output) throws Exception {
        MarkdownPage page = compile("docs/guides/shared-listeners.md");
        write("schema/orders.sql", block(page, "sql", "CREATE TABLE"));
        start("Mailer");

        execute("INSERT INTO orders (id, customer, paid_at) VALUES ('1', 'unpaid', NULL), ('2', 'paid', 1)");

        await().untilAsserted(() -> assertThat(texts("SELECT customer FROM orders WHERE mailed_at IS NOT NULL"))
                .containsExactly("paid"));
        assertThat(output).containsOnlyOnce("Mail to paid").doesNotContain("Mail to unpaid");
    }

    @Test
    void initialDataAndBackfillRunOnceInTheirOrder() throws Exception {
        MarkdownPage page = compile("docs/guides/data-migrations.md");
        write("example.properties", block(page, "properties", "primary") + "\n" + block(page, "properties", "never"));
        write("schema/products.sql", block(page, "sql", "CREATE TABLE"));
        write("data.sql", block(page, "sql", "INSERT"));
        String products = "SELECT id || ' ' || coalesce(cents, '?') FROM products ORDER BY id";
        ClassLoader loader = Thread.currentThread().getContextClassLoader();
        Thread.currentThread().setContextClassLoader(examples);
        try {
            start("FillCents", "--spring.main.sources=InitialData");
            assertThat(texts(products)).containsExactly("coffee 700", "tea 450");
            execute("DELETE FROM products WHERE id = 'tea'");
            execute("UPDATE products SET cents = NULL");
            Objects.requireNonNull(context).close();

            start("FillCents", "--spring.main.sources=InitialData");

            assertThat(texts(products)).containsExactly("coffee ?");
        } finally {
            Thread.currentThread().setContextClassLoader(loader);
        }
    }

    @Test
    void rowChangesTheBeanUnlessItIsRejected() throws Exception {
        MarkdownPage page = compile("docs/guides/config.md");
        write("example.properties", block(page, "properties", "import"));
        Object shop = start("ShopProperties");
        String insert = block(page, "sql", "INTO config");

        execute(insert);
        await().untilAsserted(() -> assertThat(shop).hasFieldOrPropertyWithValue("limit", 20));

        execute(insert.replace("'20'", "'2O'"));
        await().untilAsserted(() ->
                assertThat(texts("SELECT id FROM config_rejections")).hasSize(1));
        assertThat(shop).hasFieldOrPropertyWithValue("limit", 20);

        execute("DELETE FROM config");
        await().untilAsserted(() -> assertThat(shop).hasFieldOrPropertyWithValue("limit", 10));
    }

    @Test
    void applicationWithItsOwnDatabaseReadsTheGlobalOne() throws Exception {
        MarkdownPage page = compile("docs/guides/databases.md");
        write("example.yaml", block(page, "yaml", "ORDERS_SECRET"));
        write("schema/orders.sql", "CREATE TABLE orders (id TEXT PRIMARY KEY);");
        write("schema/global/prices.sql", block(page, "sql", "CREATE TABLE"));
        Object prices = start("Prices", "--ORDERS_SECRET=only-for-the-orders-database");
        CorrosionDatabases databases = Objects.requireNonNull(context).getBean(CorrosionDatabases.class);

        template()
                .forDatabase(databases.global())
                .execute("INSERT INTO prices VALUES ('pears', 120)")
                .block();

        Flux<Long> cents = ReflectionTestUtils.invokeMethod(prices, "cents", "pears");
        assertThat(Objects.requireNonNull(cents).blockLast()).isEqualTo(120);
        assertThat(databases.named()).containsOnlyKeys("orders");
        assertThat(texts("SELECT name FROM sqlite_schema")).contains("orders").doesNotContain("prices");
    }

    private MarkdownPage compile(String path) throws IOException {
        MarkdownPage page = MarkdownPage.parse(Path.of(path), Files.readAllLines(Project.ROOT.resolve(path)));
        assertThat(JavaBlocks.errors(page, classes)).isEmpty();
        return page;
    }

    private static String block(MarkdownPage page, String language, String part) {
        return page.blocks().stream()
                .filter(block ->
                        block.language().equals(language) && block.text().contains(part))
                .findFirst()
                .orElseThrow()
                .text();
    }

    /** Adds a resource to the application. */
    private void write(String name, String text) throws IOException {
        Path file = classes.resolve(name);
        Files.createDirectories(file.getParent());
        Files.writeString(file, text);
    }

    /** Starts an application with a class of the page and without the sample's files, and returns the bean. */
    private Object start(String className, String... arguments) throws ClassNotFoundException {
        Class<?> bean = examples.loadClass(className);
        context = new SpringApplicationBuilder(new DefaultResourceLoader(examples), Base.class, bean)
                .web(WebApplicationType.NONE)
                .properties(
                        "spring.config.name=example",
                        "spring.cloud.gateway.server.webflux.enabled=false",
                        "spring.autoconfigure.exclude=org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration",
                        "spring.application.name=orders",
                        "corrosion.schema.locations=" + classes.toUri() + "schema/*.sql",
                        "corrosion.cluster.host=127.0.0.1",
                        "corrosion.cluster.port=0",
                        "corrosion.security.secret=random-key:AAECAwQFBgcICQoLDA0ODxAREhMUFRYXGBkaGxwdHh8=",
                        "corrosion.node.data-directory=" + directory.resolve("data"))
                .run(arguments);
        return context.getBean(bean);
    }

    private CorrosionTemplate template() {
        return Objects.requireNonNull(context).getBean(CorrosionTemplate.class);
    }

    private void execute(String sql) {
        template().execute(sql).block();
    }

    private List<String> texts(String sql) {
        return template().query(String.class, sql).toStream().toList();
    }
}
