package dev.corrosion.node.antientropy;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.ActorId;
import dev.corrosion.CorrosionOptions.SchemaSource;
import dev.corrosion.SyncState;
import dev.corrosion.SyncState.Phase;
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

    private final LateAdmission shop = joining("shop", "item", 1, false);
    private final LateAdmission billing = joining("billing", "cents", 2, false);

    private static LateAdmission joining(String application, String column, long second, boolean hasCopy) {
        return joining(application, column, second, hasCopy, false);
    }

    private static LateAdmission joining(
            String application, String column, long second, boolean hasCopy, boolean allowDestructive) {
        ProposedSchema schema = new ProposedSchema(
                List.of(new SchemaSource("test", "CREATE TABLE orders (id TEXT PRIMARY KEY, " + column + " TEXT)")),
                application,
                Instant.ofEpochSecond(second));
        return new LateAdmission(
                new Admission(schema, ClusterTables.NONE, List.of(), DoubtfulConstraints.NONE, allowDestructive),
                schema.ofApplication(),
                hasCopy);
    }

    private static SyncState in(Phase phase) {
        return new SyncState(phase, false, false, "", false, false, false);
    }

    @Test
    void nodeThatHasStoppedWaitingExchangesNoRowsUntilItHasCompared() {
        assertThat(billing.admits(ClusterTables.NONE, in(Phase.UNCONNECTED), false))
                .isFalse();
        assertThat(billing.partners(ClusterTables.NONE)).isEmpty();

        billing.heard(PEER, true, List.of(), List.of());
        assertThat(billing.partners(ClusterTables.NONE)).containsExactly(PEER);

        ClusterTables cluster = ClusterTables.NONE.plus(shop.withheld());
        billing.heard(PEER, false, cluster.all(), List.of());
        assertThat(billing.beginsSurvey(cluster)).isTrue();
        assertThat(billing.partners(cluster)).isEmpty();
        assertThat(billing.admits(cluster, in(Phase.UNCONNECTED), false)).isFalse();

        billing.surveyed(Admission.Members.UNKNOWN, List.of());
        assertThat(billing.refuses(cluster)).isTrue();
        assertThat(billing.partners(cluster)).isEmpty();
    }

    @Test
    void laterNodeWaitsForEarlierOneAndIsRefused() {
        List<TableDeclaration> ofShop = shop.withheld();
        shop.heard(PEER, true, List.of(), billing.withheld());
        billing.heard(PEER, true, List.of(), ofShop);

        assertThat(shop.delay(ClusterTables.NONE)).isEmpty();
        assertThat(billing.delay(ClusterTables.NONE)).isPresent();
        assertThat(billing.refuses(ClusterTables.NONE)).isFalse();

        assertThat(shop.admits(ClusterTables.NONE, in(Phase.CURRENT), false)).isTrue();
        assertThat(billing.refuses(ClusterTables.NONE.plus(ofShop))).isTrue();
        assertThat(billing.admits(ClusterTables.NONE, in(Phase.CURRENT), false)).isFalse();
        assertThat(billing.withheld()).isNotEmpty();
    }

    @Test
    void instancesOfOneReleaseWaitForEvidenceOrAnotherApplication() {
        LateAdmission twin = joining("shop", "item", 2, false);
        shop.heard(PEER, true, List.of(), twin.withheld());
        twin.heard(PEER, true, List.of(), shop.withheld());

        assertThat(shop.admits(ClusterTables.NONE, in(Phase.CURRENT), false)).isFalse();
        assertThat(shop.partners(ClusterTables.NONE)).containsExactly(PEER);
        assertThat(shop.admits(ClusterTables.NONE, in(Phase.CURRENT), true)).isTrue();

        twin.heard(new ActorId(new UUID(2, 2)), true, List.of(), List.of());
        assertThat(twin.admits(ClusterTables.NONE, in(Phase.CURRENT), false)).isTrue();
    }

    /** Otherwise the release in service would be judged as if it followed the new one. */
    @Test
    void laterReleaseIsAdmittedAfterTheEarlierOne() {
        LateAdmission next = joining("shop", "item TEXT NOT NULL DEFAULT '', note", 2, false, true);
        next.heard(PEER, true, List.of(), shop.withheld());

        assertThat(next.delay(ClusterTables.NONE)).isEmpty();
        assertThat(next.admits(ClusterTables.NONE, in(Phase.CURRENT), false)).isFalse();

        List<TableDeclaration> ofShop = shop.withheld();
        shop.heard(PEER, true, List.of(), next.withheld());
        assertThat(shop.admits(ClusterTables.NONE, in(Phase.CURRENT), false)).isTrue();
        next.heard(PEER, false, ofShop, List.of());
        assertThat(next.admits(ClusterTables.NONE.plus(ofShop), in(Phase.CURRENT), false))
                .isTrue();
    }

    @Test
    void nodeWithTheDataDoesNotWaitForANewOne() {
        LateAdmission holder = joining("billing", "cents", 2, true);

        holder.heard(PEER, true, List.of(), shop.withheld());

        assertThat(holder.admits(ClusterTables.NONE, in(Phase.STALE), false)).isTrue();
    }

    @Test
    void waitEndsWhenTheOtherNodeIsGone() {
        billing.heard(PEER, true, List.of(), shop.withheld());
        billing.gone(PEER);

        assertThat(billing.delay(ClusterTables.NONE)).isEmpty();
    }

    @Test
    void waitEndsWhenTheClusterKnowsBoth() {
        List<TableDeclaration> both =
                List.of(shop.withheld().get(0), billing.withheld().get(0));
        billing.heard(PEER, true, both, shop.withheld());

        assertThat(billing.delay(ClusterTables.NONE.plus(both))).isEmpty();
        assertThat(billing.refuses(ClusterTables.NONE.plus(both))).isFalse();
    }
}
