package dev.corrosion.dns.catalog;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.corrosion.Corrosion;
import dev.corrosion.discovery.CorrosionDiscovery;
import dev.corrosion.discovery.DiscoveryOptions;
import dev.corrosion.dns.Catalogue;
import dev.corrosion.spring.LiveStreams;
import dev.corrosion.test.TestCluster;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.mockito.AdditionalAnswers;
import org.mockito.Mockito;
import reactor.core.publisher.Flux;

@Tag("medium")
class CatalogFollowerTests {

    /** A registration returns when the catalogue has it, and its caller may ask DNS before the stream of changes has run. */
    @Test
    void queryDoesNotWaitForTheStreamOfChanges() {
        try (TestCluster cluster = Catalogue.cluster(1)) {
            Corrosion node = cluster.node(0).corrosion();
            try (CorrosionDiscovery discovery =
                    new CorrosionDiscovery(node, new LiveStreams(), DiscoveryOptions.DEFAULT)) {
                CorrosionDiscovery slow =
                        Mockito.mock(CorrosionDiscovery.class, AdditionalAnswers.delegatesTo(discovery));
                Mockito.doReturn(Flux.never()).when(slow).immediateCatalogs();
                try (CatalogFollower follower = new CatalogFollower(node, slow, Catalogue.options())) {
                    Catalogue.register(node, "db-1", "db", "127.0.0.2", 5432);
                    await().until(() -> !discovery.instances("db").isEmpty());

                    assertThat(follower.refresh()).isTrue();
                    assertThat(follower.zone().find(List.of("db", "service", "consul")))
                            .isNotNull();
                }
            }
        }
    }
}
