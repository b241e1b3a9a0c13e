package dev.corrosion.spring.autoconfigure.settings;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.corrosion.Corrosion;
import dev.corrosion.CorrosionOptions;
import dev.corrosion.CorrosionOptions.SchemaSource;
import dev.corrosion.SchemaException;
import dev.corrosion.SchemaPlan;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.core.io.support.PathMatchingResourcePatternResolver;

/** Tests schema files of an application and its libraries on the class path. */
class SchemaFilesTests {

    private static final String FOLDER = "corrosion/schema/";

    private static final List<String> DEFAULT = List.of("classpath:" + FOLDER + "*.sql");

    private final Path directory;
    private final List<URL> classPath = new ArrayList<>();

    SchemaFilesTests(@TempDir Path directory) {
        this.directory = directory;
    }

    private void jar(String name, String... files) throws IOException {
        Path jar = directory.resolve(name);
        try (JarOutputStream out = new JarOutputStream(Files.newOutputStream(jar))) {
            out.putNextEntry(new JarEntry("corrosion/"));
            out.putNextEntry(new JarEntry(FOLDER));
            for (String file : files) {
                out.putNextEntry(new JarEntry(FOLDER + file));
                out.write(("-- " + name).getBytes(StandardCharsets.UTF_8));
            }
        }
        classPath.add(jar.toUri().toURL());
    }

    private Path classes(String file, byte[] content) throws IOException {
        return classes("target/classes", file, content);
    }

    private Path classes(String entry, String file, byte[] content) throws IOException {
        Path classes = directory.resolve(entry);
        Files.createDirectories(classes.resolve(FOLDER));
        URL url = classes.toUri().toURL();
        if (!classPath.contains(url)) {
            classPath.add(url);
        }
        return Files.write(classes.resolve(FOLDER).resolve(file), content);
    }

    private List<SchemaSource> read(List<String> locations) throws IOException {
        try (URLClassLoader loader = new URLClassLoader(classPath.toArray(URL[]::new), null)) {
            PathMatchingResourcePatternResolver resolver = new PathMatchingResourcePatternResolver(loader);
            resolver.setUseCaches(false); // they would keep the jars open
            return new SchemaFiles(resolver).read(locations);
        }
    }

    @Test
    void readsFilesOfLibrariesAndApplication() throws IOException {
        classes("orders.sql", "-- own".getBytes(StandardCharsets.UTF_8));
        jar("library-1.0.jar", "a.sql", "tables.sql");
        jar("other-2.0.jar", "tables.sql");

        assertThat(read(DEFAULT))
                .containsExactly(
                        new SchemaSource("a.sql", "-- library-1.0.jar"),
                        new SchemaSource("orders.sql", "-- own"),
                        new SchemaSource("tables.sql (library-1.0.jar)", "-- library-1.0.jar"),
                        new SchemaSource("tables.sql (other-2.0.jar)", "-- other-2.0.jar"));
        assertThat(read(List.of(DEFAULT.get(0), "classpath*:" + FOLDER + "a.sql")))
                .hasSize(4);
    }

    @Test
    void rejectsFileInAnotherEncodingByName() throws IOException {
        String sql = "CREATE TABLE t (\n  city TEXT DEFAULT 'Z\u00fcrich')";
        Path file = classes("a.sql", sql.getBytes(Charset.forName("windows-1252")));

        for (List<String> locations : List.of(DEFAULT, List.of("file:" + file))) {
            assertThatThrownBy(() -> read(locations))
                    .isInstanceOf(SchemaException.class)
                    .hasMessageContaining("a.sql is not UTF-8")
                    .hasMessageContaining("save it as UTF-8");
        }
        Files.writeString(file, "\uFEFF" + sql, StandardCharsets.UTF_16LE);
        assertThat(read(DEFAULT)).containsExactly(new SchemaSource("a.sql", sql));
    }

    @Test
    void namesAllFilesInAnotherEncoding() throws IOException {
        byte[] sql = "-- Z\u00fcrich".getBytes(StandardCharsets.ISO_8859_1);
        classes("a.sql", sql);
        classes("b.sql", sql);

        assertThatThrownBy(() -> read(DEFAULT)).hasMessageContainingAll("a.sql is not", "b.sql is not");
    }

    private static final String ORDERS = "CREATE TABLE orders (id TEXT NOT NULL PRIMARY KEY, customer TEXT);";

    private static final String SHORT_ORDERS = "CREATE TABLE Orders (id TEXT NOT NULL PRIMARY KEY);";

    private void text(String entry, String file, String... sql) throws IOException {
        classes(entry, file, String.join("\n", sql).getBytes(StandardCharsets.UTF_8));
    }

    /** Returns the schema plan for a new database. */
    private SchemaPlan plan() throws IOException {
        CorrosionOptions.Builder options = CorrosionOptions.builder().database(directory.resolve("node/test.db"));
        read(DEFAULT).forEach(options::schema);
        return Corrosion.plan(options.build());
    }

    @ParameterizedTest
    @CsvSource({
        "target/test-classes, target/classes, orders.sql",
        "target/test-classes, target/classes, tests.sql",
        "build/resources/test, build/resources/main, tests.sql",
        "build/resources/integrationTest, build/resources/main, tests.sql",
        "out/test/shop, out/production/shop, tests.sql",
        "bin/test, bin/main, tests.sql",
        "config, target/classes, orders.sql"
    })
    void testTableReplacesApplicationTable(String tests, String main, String file) throws IOException {
        text(tests, file, SHORT_ORDERS);
        text(main, "orders.sql", ORDERS, "CREATE TABLE items (id TEXT NOT NULL PRIMARY KEY);");

        assertThat(plan().steps())
                .extracting(SchemaPlan.Step::sql)
                .containsExactlyInAnyOrder(
                        List.of("CREATE TABLE Orders (id TEXT NOT NULL PRIMARY KEY)"),
                        List.of("CREATE TABLE items (id TEXT NOT NULL PRIMARY KEY)"));
    }

    @Test
    void omitsDependentsOfReplacedTable() throws IOException {
        text("target/test-classes", "tests.sql", SHORT_ORDERS);
        text(
                "target/classes",
                "a.sql",
                "CREATE VIEW names AS SELECT customer FROM buyers;",
                "CREATE VIEW buyers AS SELECT customer FROM \"orders\";",
                "CREATE TRIGGER t AFTER INSERT ON orders BEGIN DELETE FROM items WHERE id = new.customer; END;",
                "CREATE TABLE items (id TEXT NOT NULL PRIMARY KEY, note TEXT DEFAULT 'orders');");
        text("target/classes", "b.sql", ORDERS, "CREATE INDEX by_customer ON orders (customer);");

        assertThat(plan().steps()).hasSize(2).allMatch(SchemaPlan.CreateTable.class::isInstance);
    }

    @Test
    void rejectsDifferentTablesWithTheSameName() throws IOException {
        text("shop/target/classes", "orders.sql", ORDERS);
        text("library/target/classes", "orders.sql", SHORT_ORDERS);

        assertThatThrownBy(this::plan)
                .isInstanceOf(SchemaException.class)
                .hasMessageContaining("shop/target/classes/corrosion/schema/orders.sql")
                .hasMessageContaining("library/target/classes/corrosion/schema/orders.sql");
    }

    @Test
    void acceptsIdenticalTableOfLibrary() throws IOException {
        text("shop/target/classes", "all.sql", "-- from the library", ORDERS, SHORT_ORDERS.replace("Orders", "others"));
        text("library/target/classes", "orders.sql", ORDERS.replace(" (", "\n("));

        assertThat(plan().steps()).hasSize(2);
    }

    @Test
    void keepsLineNumbersAfterOmittedStatements() throws IOException {
        text("target/test-classes", "tests.sql", SHORT_ORDERS);
        text("target/classes", "main.sql", ORDERS.replace(", ", ",\n"), "CREATE TABLE items (id TEXT);");

        assertThatThrownBy(this::plan).isInstanceOf(SchemaException.class).hasMessageContaining("main.sql, line 3");
    }
}
