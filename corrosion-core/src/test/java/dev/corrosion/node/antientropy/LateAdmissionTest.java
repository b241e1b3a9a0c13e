package dev.corrosion.node.antientropy;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.ActorId;
import dev.corrosion.CorrosionOptions.SchemaSource;
import dev.corrosion.protocol.TableDeclaration;
import dev.corrosion.schema.Admission;
import dev.corrosion.schema.ClusterTables;
import dev.corrosion.schema.DoubtfulConstraints;
import dev.corrosion.schema.ProposedSchema;
import java.time.Instant;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** Two new nodes with contradicting tables meet. */
class LateAdmissionTest {

    private static final ActorId PEER = new ActorId(new UUID(1, 1));

    private final LateAdmission shop = joining("shop", "item", 1);
    private final LateAdmission billing = joining("billing", "cents", 2);

    private static LateAdmission joining(String application, String column, long second) {
        ProposedSchema schema = new ProposedSchema(
                List.of(new SchemaSource("test", "CREATE TABLE orders (id TEXT PRIMARY KEY, " + column + " TEXT)")),
                application,
                Instant.ofEpochSecond(second));
        return new LateAdmission(
                new Admission(schema, List.of(), List.of(), DoubtfulConstraints.NONE),
                ClusterTables.NONE.plus(schema.ofApplication()));
    }

    @Test
    void laterNodeWaitsForEarlierOneAndIsRefused() {
        List<TableDeclaration> ofShop = shop.withheld();
        shop.heard(PEER, List.of(), billing.withheld());
        billing.heard(PEER, List.of(), ofShop);

        assertThat(shop.delay(ClusterTables.NONE)).isEmpty();
        assertThat(billing.delay(ClusterTables.NONE)).isPresent();
        assertThat(billing.refuses(ClusterTables.NONE)).isFalse();

        assertThat(shop.close()).isTrue();
        assertThat(billing.refuses(ClusterTables.NONE.plus(ofShop))).isTrue();
        assertThat(billing.close()).isFalse();
        assertThat(billing.withheld()).isNotEmpty();
    }

    @Test
    void waitEndsWhenTheOtherNodeIsGone() {
        billing.heard(PEER, List.of(), shop.withheld());
        billing.gone(PEER);

        assertThat(billing.delay(ClusterTables.NONE)).isEmpty();
    }

    @Test
    void waitEndsWhenTheClusterKnowsBoth() {
        List<TableDeclaration> both =
                List.of(shop.withheld().get(0), billing.withheld().get(0));
        billing.heard(PEER, both, shop.withheld());

        assertThat(billing.delay(ClusterTables.NONE.plus(both))).isEmpty();
        assertThat(billing.refuses(ClusterTables.NONE.plus(both))).isFalse();
    }
}
