package dev.corrosion.simulation.scenarios;

import static dev.corrosion.simulation.scenarios.Mailers.orders;
import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.Statement;
import dev.corrosion.delivery.ApplicationDelivery;
import dev.corrosion.delivery.DeliveryOptions;
import dev.corrosion.simulation.simulator.LogsDisabled;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Applications whose listeners have the same name. Instances without a group are nameless. */
@Tag("medium")
@ExtendWith(LogsDisabled.class)
class ListenerNamesTest {

    private final Mailers app;

    ListenerNamesTest(@TempDir Path directory) {
        app = new Mailers(directory);
    }

    @AfterEach
    void close() {
        app.close();
    }

    @Test
    void applicationsThatStartTogetherEachGetAllRows() {
        app.pay(1, 10);
        app.start(1, "shop");
        app.start(2, "billing");
        app.run(15);
        assertThat(app.mailed("shop")).isEqualTo(orders(1, 10));
        assertThat(app.mailed("billing")).isEqualTo(orders(1, 10));
    }

    @Test
    void laterApplicationTakesNeitherNameNorMarksThoughItsClockIsBehind() {
        app.pay(1, 5);
        app.start(0, "shop");
        app.run(2);
        app.stop(0);
        app.machine(1).skew = Duration.ofSeconds(-20);
        ApplicationDelivery billing = app.start(1, "billing");
        app.run(8);
        ApplicationDelivery shop = app.start(0, "shop");
        app.run(5);
        assertThat(shop.storedName()).isEqualTo("mailer");
        assertThat(billing.storedName()).isEqualTo("billing/mailer");
        assertThat(app.mailed("shop")).isEqualTo(orders(1, 5));
        assertThat(app.mailed("billing")).isEqualTo(orders(1, 5));
    }

    @Test
    void applicationsThatClaimedTheNameApartSeparateWhenTheyMeet() {
        app.world.cutOff(app.machine(1));
        app.start(0, "shop");
        app.start(1, "billing");
        app.run(15);
        app.world.links.heal();
        app.run(40);
        app.pay(1, 10);
        app.run(5);
        assertThat(app.mailed("shop")).isEqualTo(orders(1, 10));
        assertThat(app.mailed("billing")).isEqualTo(orders(1, 10));
    }

    @Test
    void updateAndRollbackRepeatNothing() {
        app.start(0, "");
        app.pay(1, 100);
        app.start(1, "shop");
        app.run(6);
        app.stop(0);
        app.run(3);
        app.start(0, "");
        app.run(2);
        app.stop(1);
        app.run(20);
        assertThat(app.mailed("shop")).isNotEmpty();
        assertThat(app.mailed("|shop")).isEqualTo(orders(1, 100));
    }

    @Test
    void applicationsThatSharedANameKeepItsMarks() {
        app.start(0, "");
        app.start(1, "shop");
        app.start(2, "billing");
        app.run(8);
        app.pay(1, 10);
        app.run(5);
        app.stop(0);
        app.run(8);
        assertThat(app.mailed(".*")).isEqualTo(orders(1, 10));
        app.calls.clear();
        app.pay(11, 20);
        app.run(5);
        assertThat(app.mailed("shop")).isEqualTo(orders(11, 20));
        assertThat(app.mailed("billing")).isEqualTo(orders(11, 20));
    }

    @Test
    void jobHasThePlainNameWheneverANamelessInstanceRunsIt() {
        app.kind = DeliveryOptions.Kind.RUNS;
        app.query = Statement.of("SELECT task, run FROM corrosion_scheduled_runs WHERE task = ?", "mailer");
        app.columns = List.of("task", "run");
        app.start(0, "shop");
        ApplicationDelivery billing = app.start(1, "billing");
        app.run(5);
        assertThat(billing.storedName()).isEqualTo("billing/mailer");
        app.start(2, "");
        app.run(5);
        assertThat(billing.storedName()).isEqualTo("mailer");
        app.write("INSERT INTO corrosion_scheduled_runs VALUES ('mailer', 1, 77)");
        app.run(2);
        app.stop(2);
        app.run(5);
        assertThat(billing.storedName()).isEqualTo("billing/mailer");
        assertThat(app.calls).hasSize(1);
        assertThat(app.select("SELECT requested_at FROM corrosion_scheduled_runs"))
                .containsExactly("77", "77");
    }

    @Test
    void rowsThatPassWhileTheNameIsSettledAreDelivered() {
        app.start(1, "shop");
        app.world.runUntil(
                () -> !app.select("SELECT 1 FROM corrosion_listener_queries").isEmpty(), Duration.ofMinutes(1));
        app.pay(1, 5);
        app.world.run(Duration.ofMillis(300));
        app.ship();
        app.run(15);
        assertThat(app.mailed("shop")).isEqualTo(orders(1, 5));
    }

    private void startWithAnotherQueryBesideANamelessInstance(String group) {
        app.start(0, "");
        app.pay(1, 5);
        app.run(3);
        app.query = SharedWork.LATER;
        app.start(1, group);
        app.run(8);
        app.pay(6, 10);
        app.run(3);
        app.stop(0);
    }

    /** The applications are called like their nodes, as by default. */
    @Test
    void namelessInstanceOfAnotherApplicationKeepsItsName() {
        startWithAnotherQueryBesideANamelessInstance("node1");
        app.start(0, "node0");
        app.run(8);
        assertThat(app.mailed("")).isEqualTo(orders(1, 10));
        assertThat(app.mailed("node1")).isEqualTo(orders(1, 10));
        assertThat(app.mailed("node0")).isEmpty();
    }

    @Test
    void applicationWhoseNameWasTakenGoesOnFromItsMarks() {
        startWithAnotherQueryBesideANamelessInstance("audit");
        app.query = SharedWork.ORDERS;
        app.start(0, "depot");
        app.run(8);
        assertThat(app.mailed("audit")).as("taken for an update").isEqualTo(orders(6, 10));
        assertThat(app.mailed("|depot")).isEqualTo(orders(1, 10));
    }

    @Test
    void updateWithAnotherQueryRepeatsNothingThoughTheNameIsClaimed() {
        app.start(0, "");
        app.start(1, "shop");
        app.pay(1, 5);
        app.run(8);
        app.query = SharedWork.LATER;
        app.start(2, "node0");
        app.run(8);
        app.stop(0);
        app.run(8);
        assertThat(app.mailed(".*")).isEqualTo(orders(1, 5));
    }

    @Test
    void instanceThatStopsWithoutANameGivesNoRowsToAnotherApplication() {
        app.awaitSilentSeeds();
        app.start(0, "audit");
        app.run(1);
        app.pay(1, 1);
        app.ship();
        app.stop(0);
        app.query = SharedWork.LATER;
        app.start(0, "shop");
        app.run(20);
        assertThat(app.calls).isEmpty();
        assertThat(app.listed()).containsExactly("INSERT 1 retry 0");
    }
}
