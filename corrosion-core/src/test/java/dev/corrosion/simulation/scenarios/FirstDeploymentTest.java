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
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Listeners that begin from now, on a table with old rows. */
@Tag("medium")
@ExtendWith(LogsDisabled.class)
class FirstDeploymentTest {

    private final Mailers app;

    FirstDeploymentTest(@TempDir Path directory) {
        app = new Mailers(directory);
        app.kind = DeliveryOptions.Kind.NEW_ROWS;
        app.pay(1, 1100);
    }

    @AfterEach
    void close() {
        app.close();
    }

    @Test
    void emptyNodesThatStartTogetherSkipTheOldRowsOnly() {
        ApplicationDelivery one = app.start(1, "shop");
        ApplicationDelivery other = app.start(2, "shop");
        app.await(one.begun().runAfterEither(other.begun(), () -> {}));
        app.pay(2001, 2010);
        app.run(15);
        assertThat(app.mailed("shop")).isEqualTo(orders(2001, 2010));
        assertThat(app.calls).hasSize(10);
    }

    @Test
    void rowsThatAreWrittenWhileAllAreDownAreDelivered() {
        app.write("DELETE FROM account");
        app.await(app.start(0, "shop").begun());
        app.stop(0);
        app.pay(1, 3);
        app.start(0, "shop");
        app.run(2);
        app.stop(0);
        app.pay(4, 6);
        app.query = SharedWork.LATER;
        app.start(1, "shop");
        app.run(10);
        assertThat(app.mailed("shop")).isEqualTo(orders(1, 6));
    }

    @Test
    void anotherInstanceCompletesWhatADeadOneBegan() {
        app.start(1, "shop");
        Statement marks = Statement.of("SELECT 1 FROM corrosion_deliveries LIMIT 1");
        assertThat(app.world.runUntil(
                        () -> !app.machine(1).process().node().query(marks).isEmpty(), Duration.ofMinutes(1)))
                .isTrue();
        app.machine(1).crash(1);
        app.await(app.start(0, "shop").begun());
        app.write("UPDATE account SET owner = 'bob' WHERE id = 7");
        app.run(5);
        assertThat(app.calls).containsExactly("shop UPDATE 7 bob");
    }

    private static Statement above(int id) {
        return Statement.of("SELECT id, owner FROM account WHERE balance IS NULL AND id > " + id);
    }

    @Test
    void widenedQuerySkipsTheOldRowsButNotTheWorkThatTheEarlierOneHasLeft() {
        app.query = above(1000);
        app.await(app.start(0, "shop").begun());
        app.stop(0);
        app.pay(2001, 2003);

        app.query = above(900);
        app.await(app.start(0, "shop").begun());
        app.run(5);
        assertThat(app.mailed("shop")).isEqualTo(orders(2001, 2003));
        assertThat(app.calls).hasSize(3);
    }

    @Test
    void queryIsWidenedAndRolledBackWhileInstancesRun() {
        app.query = above(1000);
        app.await(app.start(0, "shop").begun());
        app.query = above(0);
        app.start(1, "shop");
        app.start(2, "shop");
        for (int id = 2001; id <= 2040; id++) {
            app.pay(id, id);
            app.world.run(Duration.ofMillis(300));
        }
        app.stop(1);
        app.stop(2);
        app.pay(2041, 2045);
        app.run(15);
        app.start(1, "shop");
        app.run(15);

        assertThat(app.mailed("shop")).isEqualTo(orders(2001, 2045));
        assertThat(app.calls).hasSize(45);
    }

    /** Deploys a release on the second machine, rolls it back, and deploys it again, while the first machine keeps running. */
    private void rollBackAndForward() {
        app.await(app.start(1, "shop").begun());
        app.run(8);
        app.stop(1);
        app.run(12);
        app.await(app.start(1, "shop").begun());
        app.run(8);
    }

    @Test
    void skippedRowsOutlastARollbackToANodeThatLacksAColumnOfTheQuery() {
        app.query = above(1000);
        app.await(app.start(0, "shop").begun());

        app.machine(1).schema = SharedWork.SCHEMA.replace("note BLOB", "note BLOB, mailed INTEGER");
        app.query = Statement.of("SELECT id, owner FROM account WHERE mailed IS NULL AND id > 990");
        rollBackAndForward();

        assertThat(app.calls).isEmpty();
    }

    @Test
    void skippedRowIsDeliveredIfItEntersTheEarlierQueryWhileAllAreDown() {
        Statement earlier = above(1000);
        app.write("UPDATE account SET balance = 0 WHERE id = 1050");
        app.query = earlier;
        app.await(app.start(0, "shop").begun());
        app.machine(1).schema = SharedWork.SCHEMA.replace("note BLOB", "note BLOB, mailed INTEGER");
        app.query = Statement.of("SELECT id, owner FROM account WHERE mailed IS NULL AND id > 990");
        app.await(app.start(1, "shop").begun());
        app.run(8);
        app.stop(1);
        app.run(12);

        app.stop(0);
        app.write("UPDATE account SET balance = NULL WHERE id = 1050");
        app.query = earlier;
        app.start(0, "shop");
        app.run(12);

        assertThat(app.calls).containsExactly("shop INSERT 1050 ann");
    }

    @Test
    void skippedRowsOutlastARollbackToAnotherKey() {
        app.columns = List.of("id", "number");
        app.query = Statement.of("SELECT id, -id AS number FROM account WHERE id > 1000");
        app.await(app.start(0, "shop").begun());

        app.columns = List.of("number", "id");
        app.query = Statement.of("SELECT -id AS number, id FROM account WHERE id > 990");
        rollBackAndForward();

        assertThat(app.calls).isEmpty();
    }

    /** Starts a release with these names for the key and the owner. */
    private void release(int machine, String query, String id, String owner) {
        app.machine(machine).crash(1);
        app.machine(machine).schema = SharedWork.SCHEMA
                .replace("account (id ", "account (" + id + " /* @corrosion renamed-from id */ ")
                .replace("NULL, owner ", "NULL, " + owner + " /* @corrosion renamed-from owner */ ");
        app.columns = List.of(id, owner);
        app.query = Statement.of(query.replace("KEY", id).replace("OWNER", owner));
        app.await(app.start(machine, "shop").begun());
        app.run(10);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "SELECT KEY, OWNER FROM account WHERE KEY > 1000 AND OWNER <> 'eve' | id | id",
                "WITH a AS (SELECT * FROM Account) SELECT KEY, OWNER FROM a WHERE KEY > 1000; | nr | k"
            })
    void renamedColumnNeitherRepeatsNorSkipsRows(String query, String secondKey, String thirdKey) {
        release(1, query, "id", "owner");
        app.pay(2001, 2001);
        app.run(5);
        app.stop(1);
        app.pay(2002, 2002);
        release(2, query, secondKey, "holder");
        app.stop(2);
        app.pay(2003, 2003);
        release(2, query, thirdKey, "customer");
        app.stop(2);
        app.pay(2004, 2004);
        app.write("UPDATE account SET owner = 'bob' WHERE id = 2003");
        release(1, query, "id", "owner");

        assertThat(app.calls)
                .containsExactlyInAnyOrder(
                        "shop INSERT 2001 ann",
                        "shop INSERT 2002 ann",
                        "shop INSERT 2003 ann",
                        "shop INSERT 2004 ann",
                        "shop UPDATE 2003 bob");
    }

    @Test
    void queryThatWasGivenUpLongAgoOwesNothing() {
        app.query = above(1000);
        app.await(app.start(0, "shop").begun());
        app.stop(0);
        app.query = above(3000);
        app.await(app.start(0, "shop").begun());
        app.run(1);
        app.pay(2001, 2003);
        app.stop(0);

        app.query = above(1500);
        app.await(app.start(0, "shop").begun());
        app.pay(3001, 3001);
        app.run(5);
        assertThat(app.calls).containsExactly("shop INSERT 3001 ann");
    }
}
