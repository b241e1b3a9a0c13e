package dev.corrosion.spring.autoconfigure.databases;

import static dev.corrosion.spring.autoconfigure.databases.DatabaseApplications.ORDERS;
import static dev.corrosion.spring.autoconfigure.databases.DatabaseApplications.own;
import static dev.corrosion.spring.autoconfigure.databases.DatabaseApplications.write;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.corrosion.spring.autoconfigure.lifecycle.SchemaDryRunException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ConfigurableApplicationContext;

/** Dry runs of applications with named databases, on an empty directory, with a seed node that holds none of them. */
@Tag("medium")
@ExtendWith(OutputCaptureExtension.class)
class NamedDryRunTests {

    private static final String SHOP = "corrosion.database.name=shop";
    private static final String SECRET =
            "corrosion.database.secret=random-key:AAECAwQFBgcICQoLDA0ODxAREhMUFRYXGBkaGxwdHh8=";
    private static final String RETYPED = ORDERS.replace("item TEXT", "item INTEGER");

    private final Path directory;
    private final DatabaseApplications cluster;

    NamedDryRunTests(@TempDir Path directory) {
        this.directory = directory;
        this.cluster = new DatabaseApplications(directory);
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    private SchemaDryRunException dryRun(String schema, String... properties) {
        String[] all = Stream.concat(Stream.of("corrosion.schema.dry-run=true"), Stream.of(properties))
                .toArray(String[]::new);
        Throwable end = catchThrowable(() -> cluster.start("shop-job", schema, all));
        assertThat(directory.resolve("shop-job")).doesNotExist();
        return Stream.iterate(end, Objects::nonNull, Throwable::getCause)
                .filter(SchemaDryRunException.class::isInstance)
                .map(SchemaDryRunException.class::cast)
                .findFirst()
                .orElseThrow(() -> new AssertionError(end));
    }

    private void declare(String database, String schema) throws IOException {
        Files.writeString(
                Files.createDirectories(directory.resolve("schema/" + database)).resolve("tables.sql"), schema);
    }

    @Test
    void comparesEachDatabaseWithItsHolders(CapturedOutput output) throws IOException {
        assertThat(dryRun(ORDERS, SHOP, SECRET).exitCode()).as("new database").isZero();
        declare("global", "CREATE TABLE prices (id TEXT PRIMARY KEY, cents TEXT);");
        ConfigurableApplicationContext shop = cluster.start("shop-1", ORDERS, SHOP, SECRET);
        write(shop, "INSERT INTO orders (item) VALUES ('007')");
        cluster.awaitKnown(shop);

        assertThat(dryRun(ORDERS.replace("item TEXT", "item TEXT, remark TEXT"), SHOP, SECRET)
                        .exitCode())
                .isZero();
        assertThat(output).contains("remark");
        assertRefused(dryRun(RETYPED, SHOP, SECRET), "item");
        declare("shop", RETYPED);
        assertRefused(
                dryRun("", "corrosion.database.held[0].name=shop", SECRET.replace("secret", "held[0].secret")), "item");
        declare("global", "CREATE TABLE prices (id TEXT PRIMARY KEY, cents INTEGER);");
        assertRefused(dryRun(ORDERS, SHOP, SECRET), "cents");
        assertThat(own(shop).status().members()).isEmpty();
        assertThat(cluster.bystander.status().members()).hasSize(1);
    }

    private static void assertRefused(SchemaDryRunException end, String text) {
        assertThat(end.exitCode()).isEqualTo(1);
        assertThat(end).hasMessageContaining(text);
    }

    @Test
    void refusesToLeaveRowsInTheGlobalDatabase() {
        ConfigurableApplicationContext shop = cluster.start("shop-1", ORDERS);
        cluster.awaitKnown(shop);
        assertThat(dryRun(ORDERS, SHOP).exitCode()).isZero();
        write(shop, "INSERT INTO orders (item) VALUES ('tea')");
        cluster.awaitKnown(shop);

        assertRefused(dryRun(ORDERS, SHOP), "would begin without the rows that the global database has in [orders]");
        assertThat(dryRun(ORDERS, SHOP, "corrosion.database.existing-tables=ignore")
                        .exitCode())
                .isZero();
    }

    @Test
    @Tag("long")
    void cannotCompareWhileNoHolderRuns() {
        cluster.stop(cluster.start("shop-1", ORDERS, SHOP));

        SchemaDryRunException end = dryRun(RETYPED, SHOP);

        assertThat(end.exitCode()).isEqualTo(2);
        assertThat(end).hasMessageContaining("no holder of the database shop has answered");
    }
}
