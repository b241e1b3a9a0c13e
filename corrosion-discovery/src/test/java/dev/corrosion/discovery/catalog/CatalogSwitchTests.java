package dev.corrosion.discovery.catalog;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.corrosion.Corrosion;
import dev.corrosion.CorrosionOptions;
import dev.corrosion.OverloadedException;
import dev.corrosion.Statement;
import dev.corrosion.SyncState;
import dev.corrosion.discovery.CorrosionDiscovery;
import dev.corrosion.discovery.DiscoveryOptions;
import dev.corrosion.discovery.InstanceQuery;
import dev.corrosion.discovery.ServiceRows;
import dev.corrosion.discovery.SwitchedNode;
import dev.corrosion.spring.LiveStreams;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import reactor.core.Disposable;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

class CatalogSwitchTests {

    private final Corrosion own;
    private final Corrosion source;
    private final SwitchedNode node;

    CatalogSwitchTests(@TempDir Path directory) {
        own = open(directory.resolve("own.db"));
        source = open(directory.resolve("source.db"));
        node = new SwitchedNode(own);
        source.write(ServiceRows.instance(source, "stock", "theirs", 1));
    }

    private static Corrosion open(Path file) {
        return Corrosion.open(CorrosionOptions.builder()
                .database(file)
                .schema(CatalogTables.SCHEMA.sql())
                .host("127.0.0.1")
                .port(0)
                .build());
    }

    @AfterEach
    void close() {
        own.close();
        source.close();
    }

    private static List<String> ids(LiveCatalog catalog) {
        return catalog.current().namespace("default").service("stock").instances().stream()
                .map(CatalogRow::id)
                .toList();
    }

    @Test
    void joiningNodeAnswersOnlyTheLookupsOfItsApplication() {
        node.enter(SyncState.Phase.JOINING);
        try (LiveCatalog catalog = LiveCatalog.complete(node.corrosion);
                CorrosionDiscovery discovery =
                        new CorrosionDiscovery(node.corrosion, new LiveStreams(), DiscoveryOptions.DEFAULT, catalog)) {
            CompletableFuture<?> lookup = discovery.whenLoaded().toFuture();
            node.show(source);
            lookup.join();

            assertThat(discovery.instances("stock")).hasSize(1);
            assertThat(discovery.currentCatalog()).isEmpty();
            assertThat(catalog.isLoaded()).isFalse();
            assertThatThrownBy(catalog::current).isInstanceOf(OverloadedException.class);
            Mono<?> bySql = Mono.fromSupplier(() -> discovery.instances(InstanceQuery.where("1")))
                    .subscribeOn(Schedulers.parallel());
            assertThatThrownBy(bySql::block).hasMessageContaining("it is JOINING");

            node.enter(SyncState.Phase.CURRENT);
            assertThat(catalog.isLoaded()).isTrue();
            assertThat(ids(catalog)).containsExactly("theirs");
        }
    }

    @Test
    void keepsTheRowsOfTheSourceWhenTheNodeIsOpenedAgain() {
        try (LiveCatalog catalog = LiveCatalog.ofNamespace(node.corrosion, "default")) {
            node.show(source);
            restart(catalog);
            assertThat(ids(catalog)).containsExactly("theirs");
            assertThat(node.reader().shownVersions()).isNotNull();

            node.reader().returnToOwnCopy();
            await().until(() -> ids(catalog).isEmpty());
        }
    }

    @Test
    void ownSnapshotHasAHigherRevisionThanAChangeOfMembersThatHasOvertakenIt() {
        List<Catalog> published = new CopyOnWriteArrayList<>();
        CatalogSwitch catalogs = new CatalogSwitch(
                node.corrosion, new CatalogFeed(own, null), update -> published.add(update.catalog()), failure -> {});
        Disposable following = catalogs.followPeers();
        node.show(source);
        following.dispose();
        catalogs.returnToOwnCopy();
        Runnable showOwn = Objects.requireNonNull(catalogs.followOwnCopy().blockFirst());

        int before = published.size();
        following = catalogs.followPeers(); // reads the members again
        await().until(() -> published.size() > before);
        showOwn.run();
        following.dispose();

        assertThat(published.get(published.size() - 1).fromPeer()).isFalse();
        assertThat(published.stream().map(Catalog::revision).toList())
                .isSorted()
                .doesNotHaveDuplicates();
    }

    private static void restart(LiveCatalog catalog) {
        catalog.close();
        catalog.start();
    }

    @Test
    void readsAChangedInstanceByItsKey() {
        Statement query = new CatalogFeed(own, null).instance("a");
        assertThat(own.query(Statement.of("EXPLAIN QUERY PLAN " + query.sql(), "a"))
                        .toString())
                .contains("SEARCH s")
                .doesNotContain("SCAN");
    }
}
