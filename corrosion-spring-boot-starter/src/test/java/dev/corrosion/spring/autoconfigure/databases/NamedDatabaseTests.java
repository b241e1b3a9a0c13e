package dev.corrosion.spring.autoconfigure.databases;

import static dev.corrosion.spring.autoconfigure.databases.DatabaseApplications.ORDERS;
import static dev.corrosion.spring.autoconfigure.databases.DatabaseApplications.global;
import static dev.corrosion.spring.autoconfigure.databases.DatabaseApplications.items;
import static dev.corrosion.spring.autoconfigure.databases.DatabaseApplications.own;
import static dev.corrosion.spring.autoconfigure.databases.DatabaseApplications.refusal;
import static dev.corrosion.spring.autoconfigure.databases.DatabaseApplications.values;
import static dev.corrosion.spring.autoconfigure.databases.DatabaseApplications.write;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.corrosion.spring.CorrosionDatabases;
import dev.corrosion.spring.CorrosionTemplate;
import dev.corrosion.spring.SchemaReloader;
import dev.corrosion.spring.actuate.CorrosionHealthIndicator;
import dev.corrosion.spring.actuate.CorrosionMetrics;
import dev.corrosion.spring.actuate.DatabasesEndpoint;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.DestructionAwareBeanPostProcessor;
import org.springframework.boot.health.contributor.CompositeHealthContributor;
import org.springframework.boot.ssl.DefaultSslBundleRegistry;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.context.ConfigurableApplicationContext;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Applications whose tables are in a named database. */
@Tag("medium")
@NullUnmarked
class NamedDatabaseTests {

    private static final String SHOP = "corrosion.database.name=shop";
    private static final String IMPATIENT = "corrosion.readiness.timeout=2s";

    private final Path directory;
    private final DatabaseApplications cluster;

    NamedDatabaseTests(@TempDir Path directory) {
        this.directory = directory;
        this.cluster = new DatabaseApplications(directory);
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    @Test
    void twoServicesHaveTheirOwnOrders() {
        ConfigurableApplicationContext shop = cluster.start("shop-1", ORDERS, SHOP);
        ConfigurableApplicationContext billing = cluster.start(
                "billing-1",
                "CREATE TABLE orders (id TEXT PRIMARY KEY, item TEXT);",
                "region=eu",
                "corrosion.database.name=billing-${region}");
        write(shop, "INSERT INTO orders (item) VALUES ('tea')");
        write(billing, "INSERT INTO orders VALUES ('a', 'invoice')");
        assertThat(own(shop).status().warnings()).anyMatch(text -> text.contains("only running copy"));

        cluster.awaitKnown(shop);
        ConfigurableApplicationContext second = cluster.start("shop-2", ORDERS, SHOP);
        assertThat(items(second)).as("at the end of the start").containsExactly("tea");
        write(billing, "DELETE FROM orders");
        write(second, "INSERT INTO orders (item) VALUES ('cocoa')");

        await().until(() -> items(shop).equals(List.of("cocoa", "tea")));
        await().until(() ->
                own(shop).status().warnings().stream().noneMatch(text -> text.contains("only running copy")));
        assertThat(own(billing).status().members()).isEmpty();
        assertThat(global(shop).status().tables()).containsExactly("named_database_holders");
        assertThat(cluster.bystander.status().tables()).doesNotContain("orders");
        assertThat(directory.resolve("billing-1/databases/billing-eu/corrosion.db"))
                .exists();
    }

    @Test
    void heldDatabaseStaysOpenUntilItsTemplateHasFinishedItsCalls() throws IOException {
        Files.writeString(
                Files.createDirectories(directory.resolve("schema/archive")).resolve("orders.sql"), ORDERS);
        ConfigurableApplicationContext shop = cluster.start(
                "shop-1",
                "",
                context -> {
                    context.registerBean(Archive.class);
                    context.registerBean(WriteAtClose.class);
                },
                "corrosion.database.held[0].name=archive");
        CorrosionTemplate archive = shop.getBean(Archive.class).template;
        await().until(() -> archive.corrosion().unavailable().isEmpty());
        WriteAtClose closing = shop.getBean(WriteAtClose.class);
        int writes = 500;
        closing.write = Flux.range(0, writes)
                .flatMap(i -> archive.execute("INSERT INTO orders (item) VALUES ('tea')"), writes)
                .then();

        shop.close();

        assertThat(closing.result).succeedsWithin(Duration.ofMinutes(2));
    }

    @Test
    void beanThatLooksTheTemplateUpCanWriteAtItsEndBesideHeldDatabase() {
        ConfigurableApplicationContext shop = cluster.start(
                "shop-1",
                ORDERS,
                context -> context.registerBean(LastOrder.class),
                "corrosion.database.held[0].name=archive");
        LastOrder last = shop.getBean(LastOrder.class);

        shop.close();

        assertThat(last.written).isTrue();
    }

    /** The bean of the held databases needs the SSL bundles, so the template must not need that bean. */
    @Test
    void sslBundlesCanComeFromTheTemplateBesideHeldDatabase() {
        ConfigurableApplicationContext shop = cluster.start(
                "shop-1",
                ORDERS,
                context -> context.registerBean(StoredBundles.class),
                "corrosion.database.held[0].name=archive");

        assertThat(shop.getBean(SslBundles.class).getBundleNames()).contains("stored");
    }

    static final class StoredBundles extends DefaultSslBundleRegistry {
        StoredBundles(CorrosionTemplate template) {
            template.execute("INSERT INTO orders (item) VALUES ('certificate')").block();
            registerBundle("stored", SslBundle.systemDefault());
        }
    }

    /** Has no dependency that Spring knows, so only the order of creation keeps the template open for it. */
    static final class LastOrder implements DisposableBean {
        private final CorrosionTemplate template;
        boolean written;

        LastOrder(ObjectProvider<CorrosionTemplate> templates) {
            template = templates.getObject();
        }

        @Override
        public void destroy() {
            template.execute("INSERT INTO orders (item) VALUES ('tea')").block();
            written = true;
        }
    }

    /** Asks for the template before the databases. */
    static final class Archive {
        final CorrosionTemplate template;

        Archive(CorrosionTemplate global, CorrosionDatabases databases) {
            template = global.forDatabase(databases.named().get("archive"));
        }
    }

    /** Begins a write at the last moment at which both the template and the held database are open. */
    static final class WriteAtClose implements DestructionAwareBeanPostProcessor {
        Mono<?> write = Mono.empty();
        CompletableFuture<?> result;

        @Override
        public void postProcessBeforeDestruction(Object bean, String name) {
            if (result == null && (bean instanceof CorrosionTemplate || name.equals("corrosionNamedDatabases"))) {
                result = write.toFuture();
            }
        }
    }

    @Test
    void firstInstancesThatDidNotKnowEachOtherMerge() {
        ConfigurableApplicationContext one = cluster.start("shop-1", ORDERS, SHOP);
        ConfigurableApplicationContext two = cluster.start("shop-2", ORDERS, SHOP, "corrosion.cluster.bootstrap=");
        write(one, "INSERT INTO orders (item) VALUES ('tea')");
        write(two, "INSERT INTO orders (item) VALUES ('cocoa')");

        String seeds = "127.0.0.1:" + global(one).status().address().getPort() + ",127.0.0.1:"
                + global(two).status().address().getPort();
        cluster.start("bridge-1", "", "corrosion.cluster.bootstrap=" + seeds);

        await().until(() ->
                items(one).equals(List.of("cocoa", "tea")) && items(two).equals(items(one)));
    }

    @Test
    void instancesThatStartAtOnceMerge() {
        List<ConfigurableApplicationContext> instances = Stream.of("shop-1", "shop-2", "shop-3")
                .map(name -> CompletableFuture.supplyAsync(
                        () -> {
                            ConfigurableApplicationContext instance = cluster.start(name, ORDERS, SHOP);
                            write(instance, "INSERT INTO orders (item) VALUES ('" + name + "')");
                            return instance;
                        },
                        task -> new Thread(task).start()))
                .toList()
                .stream()
                .map(CompletableFuture::join)
                .toList();

        await().until(() ->
                instances.stream().allMatch(instance -> items(instance).size() == 3));
    }

    @Test
    void doesNotBeginEmptyWhileTheHoldersAreAway() {
        ConfigurableApplicationContext first = cluster.start("shop-1", ORDERS, SHOP);
        write(first, "INSERT INTO orders (item) VALUES ('tea')");
        cluster.stop(first);

        for (int attempt = 0; attempt < 2; attempt++) {
            assertThat(refusal(() -> cluster.start("shop-2", ORDERS, SHOP, IMPATIENT)))
                    .contains("database shop");
        }
        CompletableFuture<ConfigurableApplicationContext> waiting = CompletableFuture.supplyAsync(
                () -> cluster.start("shop-2", ORDERS, SHOP), task -> new Thread(task).start());
        await().until(() -> !values(cluster.bystander, "SELECT id FROM named_database_holders WHERE NOT has_data")
                .isEmpty());
        assertThat(waiting).isNotDone();
        cluster.start("shop-1", ORDERS, SHOP);

        assertThat(items(waiting.join())).containsExactly("tea");
    }

    @Test
    void beginsEmptyWhenItsLostHoldersAreForgotten() {
        cluster.stop(cluster.start("shop-1", ORDERS, SHOP));
        Object id = values(cluster.bystander, "SELECT id FROM named_database_holders")
                .get(0);
        String forget = "corrosion.database.forget=" + id;

        await().untilAsserted(() -> assertThat(refusal(() -> cluster.start("shop-2", ORDERS, SHOP, IMPATIENT)))
                .contains("none of its holders is running", forget));

        assertThat(items(cluster.start("shop-2", ORDERS, SHOP, forget))).isEmpty();
    }

    @Test
    void ownSecretKeepsOthersOut() {
        String secret = "corrosion.database.secret=only-for-the-shop-0123456789";
        ConfigurableApplicationContext first = cluster.start("shop-1", ORDERS, SHOP, secret);
        write(first, "INSERT INTO orders (item) VALUES ('tea')");
        cluster.awaitKnown(first);

        await().untilAsserted(() -> assertThat(refusal(() -> cluster.start("shop-2", ORDERS, SHOP, IMPATIENT)))
                .contains("is held by shop at", "corrosion.database.secret"));

        assertThat(items(cluster.start("shop-2", ORDERS, SHOP, secret))).containsExactly("tea");
    }

    @Test
    void restoredBackupReplacesLostHolders() throws IOException {
        ConfigurableApplicationContext first = cluster.start("shop-1", ORDERS, SHOP);
        write(first, "INSERT INTO orders (item) VALUES ('tea')");
        own(first)
                .backup(Files.createDirectories(directory.resolve("shop-2/databases/shop"))
                        .resolve("corrosion.db"));
        cluster.stop(first);

        assertThat(items(cluster.start("shop-2", ORDERS, SHOP))).containsExactly("tea");
    }

    @Test
    void holderWithDamagedRecordsOfMovesStartsAndHealsWhenAnotherReturns() throws Exception {
        ConfigurableApplicationContext first = cluster.start("shop-1", ORDERS, SHOP);
        write(first, "INSERT INTO orders (item) VALUES ('tea')");
        cluster.awaitKnown(first);
        cluster.stop(cluster.start("shop-2", ORDERS, SHOP));
        write(first, "INSERT INTO orders (item) VALUES ('unreplicated')");
        cluster.stop(first);
        zeroRootPage(directory.resolve("shop-1/databases/shop/corrosion.db"), "named_database_moves");

        ConfigurableApplicationContext damaged = cluster.start("shop-1", ORDERS, SHOP, IMPATIENT);

        assertThat(own(damaged).syncState().stopsRollout()).isTrue();
        assertThatThrownBy(() -> write(damaged, "INSERT INTO orders (item) VALUES ('refused')"))
                .hasMessageContaining("damaged");

        ConfigurableApplicationContext second = cluster.start("shop-2", ORDERS, SHOP, IMPATIENT);

        await().ignoreExceptions().until(() -> own(damaged).syncState().isReady());
        assertThat(items(damaged)).containsExactly("tea", "unreplicated");
        await().until(() -> items(second).equals(items(damaged)));
    }

    @Test
    void holderWithDamagedListOfHoldersServesItsOwnDatabase() throws Exception {
        ConfigurableApplicationContext first = cluster.start("shop-1", ORDERS, SHOP);
        write(first, "INSERT INTO orders (item) VALUES ('tea')");
        cluster.stop(first);
        cluster.bystander.close();
        zeroRootPage(directory.resolve("shop-1/corrosion.db"), "named_database_holders");

        ConfigurableApplicationContext damaged = cluster.start("shop-1", ORDERS, SHOP, IMPATIENT);

        assertThat(global(damaged).syncState().damaged()).isTrue();
        assertThat(items(damaged)).containsExactly("tea");
        assertThat(own(damaged).status().warnings()).noneMatch(text -> text.contains("restart the node"));
        assertThat(own(damaged).syncState().isCurrent())
                .as("may destroy data without knowing the other holders")
                .isFalse();
    }

    private static void zeroRootPage(Path file, String table) throws IOException, SQLException {
        String sql = "SELECT rootpage - 1, page_size FROM sqlite_schema, pragma_page_size WHERE name = ?";
        long offset;
        ByteBuffer zeros;
        try (Connection connection = DriverManager.getConnection("jdbc:sqlite:" + file);
                PreparedStatement select = connection.prepareStatement(sql)) {
            select.setString(1, table);
            try (ResultSet page = select.executeQuery()) {
                assertThat(page.next()).isTrue();
                offset = page.getLong(1) * page.getInt(2);
                zeros = ByteBuffer.allocate(page.getInt(2));
            }
        }
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
            channel.write(zeros, offset);
        }
    }

    @Test
    void everythingIsBoundToItsDatabase() throws Exception {
        Files.writeString(
                Files.createDirectories(directory.resolve("schema/global")).resolve("rates.sql"),
                "CREATE TABLE rates (id TEXT PRIMARY KEY);");
        ConfigurableApplicationContext shop = cluster.start(
                "shop-1",
                ORDERS,
                SHOP,
                "corrosion.database.held[0].name=archive",
                "corrosion.datasource.mode=primary",
                "management.endpoints.web.exposure.include=*",
                "corrosion.backup.cron=-",
                "corrosion.backup.directory=" + directory.resolve("backups"));
        try (Connection connection = shop.getBean(DataSource.class).getConnection();
                PreparedStatement insert = connection.prepareStatement("INSERT INTO orders (item) VALUES ('tea')")) {
            insert.executeUpdate();
        }
        assertThat(global(shop).status().tables()).containsExactlyInAnyOrder("named_database_holders", "rates");

        MeterRegistry meters = new SimpleMeterRegistry();
        shop.getBean(CorrosionMetrics.class).bindTo(meters);
        assertThat(meters.getMeters().stream()
                        .map(meter -> meter.getId().getTag("database"))
                        .distinct())
                .containsExactlyInAnyOrder("global", "shop", "archive");
        assertThat(shop.getBean(CompositeHealthContributor.class).getContributor("shop"))
                .isInstanceOf(CorrosionHealthIndicator.class);

        assertThat(shop.getBean(DatabasesEndpoint.class)
                        .run("shop", "backup", null)
                        .started())
                .isTrue();
        await().until(() -> !shop.getBean(DatabaseBackups.class)
                .of("shop")
                .report()
                .backups()
                .isEmpty());
        assertThat(directory.resolve("backups/shop")).isNotEmptyDirectory();

        Files.writeString(directory.resolve("schema/notes.sql"), "CREATE TABLE notes (id TEXT PRIMARY KEY);");
        shop.getBean(SchemaReloader.class).reload();
        shop.getBean(SchemaReloader.class).reload("shop");
        assertThat(own(shop).status().tables()).contains("notes");
        assertThat(global(shop).status().tables()).doesNotContain("notes");

        shop.stop();
        assertThatThrownBy(() -> items(shop)).hasMessageContaining("closed");
        shop.start();
        assertThat(items(shop)).containsExactly("tea");
    }

    @ParameterizedTest
    @ValueSource(strings = {"name=../up", "name=Orders", "name=global", "name=orders-${region}", "held[0].port=1"})
    void refusesInvalidNames(String property) {
        assertThatThrownBy(() -> cluster.start("shop-1", ORDERS, "corrosion.database." + property))
                .rootCause()
                .hasMessageContaining("corrosion.database.")
                .hasMessageContaining("name");
        assertThat(directory.resolve("shop-1")).doesNotExist();
    }
}
