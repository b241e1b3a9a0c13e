package dev.corrosion.simulation.scenarios;

import static dev.corrosion.simulation.scenarios.Mailers.orders;
import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.Row;
import dev.corrosion.Statement;
import dev.corrosion.simulation.simulator.LogsDisabled;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Rows that leave the result of a shared listener before their call has succeeded. */
@Tag("medium")
@ExtendWith(LogsDisabled.class)
class LeavingRowsTest {

    private final Mailers app;

    LeavingRowsTest(@TempDir Path directory) {
        app = new Mailers(directory);
        app.start(0, "");
        app.run(1);
    }

    @AfterEach
    void close() {
        app.close();
    }

    private void retry() {
        app.isFailing = false;
        app.write("UPDATE corrosion_failed_deliveries SET retry = 1");
        app.run(5);
    }

    private void assertMailed(int last) {
        app.run(40);
        assertThat(app.mailed("")).isEqualTo(orders(1, last));
        assertThat(app.listed()).isEmpty();
    }

    private void release(String sql, String... columns) {
        app.stop(0);
        app.query = Statement.of(sql);
        app.columns = List.of(columns);
        app.start(0, "");
    }

    @Test
    void queuedRowsAreDelivered() {
        app.pay(1, 50);
        app.run(2);
        app.ship();
        assertMailed(50);
        assertThat(app.calls).hasSize(100).doesNotHaveDuplicates();
    }

    @Test
    void rowThatIsDeletedDuringTheBackOffIsDelivered() {
        app.isFailing = true;
        app.pay(1, 1);
        app.run(1);
        app.write("DELETE FROM account");
        app.isFailing = false;
        assertMailed(1);
        assertThat(app.calls).containsExactly("INSERT 1 ann", "DELETE 1 ann");
    }

    @Test
    void failedInsertOutlastsAFailedDeletionAndIsRetriedWithItsValues() {
        release("SELECT id, owner, note, CAST(0.1 AS REAL) + 0.2 AS sum FROM account", "id", "owner", "note", "sum");
        app.isFailing = true;
        app.write("INSERT INTO account VALUES (1, lower(quote(x'00')), NULL, x'00')");
        app.run(1);
        app.write("DELETE FROM account");
        app.run(10);
        assertThat(app.listed()).containsExactly("INSERT 1 retry 0");
        app.stop(0);
        app.start(0, "");
        retry();
        assertThat(app.calls).containsExactly("INSERT 1 x'00'", "DELETE 1 x'00'");
        assertThat(app.rows).containsOnly(Row.of(app.columns, 1L, "x'00'", new byte[1], 0.1 + 0.2));
        assertThat(app.listed()).isEmpty();
    }

    @Test
    void failedInsertStaysOneAfterAFailedUpdate() {
        app.isFailing = true;
        app.pay(1, 1);
        app.run(5);
        app.write("UPDATE account SET owner = 'bob'");
        app.run(5);
        retry();
        assertThat(app.calls).containsExactly("INSERT 1 bob");
    }

    @Test
    void failedDeletionIsRetriedWithItsValues() {
        app.pay(1, 1);
        app.run(1);
        app.isFailing = true;
        app.ship();
        app.run(5);
        retry();
        assertThat(app.calls).containsExactly("INSERT 1 ann", "DELETE 1 ann");
    }

    @Test
    void retryThatLacksAColumnStaysListed() {
        app.isFailing = true;
        app.pay(1, 1);
        app.write("DELETE FROM account");
        app.run(10);
        release("SELECT id, note FROM account", "id", "note");
        retry();
        assertThat(app.calls).isEmpty();
        assertThat(app.listed()).containsExactly("INSERT 1 retry 0");
        app.write("UPDATE corrosion_failed_deliveries SET content = json_set(content, '$.note', 'late')");
        retry();
        assertThat(app.calls).startsWith("INSERT 1 late");
    }

    @Test
    void rowThatEntersAgainIsInsertedAgain() {
        app.pay(1, 2);
        app.run(1);
        app.pay(3, 9);
        app.ship();
        app.write("UPDATE account SET balance = NULL, owner = iif(id = 2, 'bob', owner)");
        app.run(20);
        assertThat(app.calls)
                .containsSubsequence("INSERT 1 ann", "DELETE 1 ann", "INSERT 1 ann")
                .containsSubsequence("INSERT 2 ann", "DELETE 2 ann", "INSERT 2 bob")
                .containsOnlyOnce("INSERT 9 ann");
        assertThat(app.listed()).isEmpty();
    }

    @Test
    void secondEntryOutlastsAStop() {
        app.pay(1, 2);
        app.run(1);
        app.pay(3, 3);
        app.write(
                "UPDATE account SET balance = 0 WHERE id < 3",
                "UPDATE account SET balance = NULL, owner = iif(id = 2, 'bob', owner)");
        app.stop(0);
        app.start(0, "");
        app.run(5);
        assertThat(app.mailed("")).containsExactly(1, 1, 2, 2, 3);
    }

    @Test
    void secondPassageWithTheSameValuesIsDelivered() {
        app.pay(1, 9);
        app.ship();
        assertMailed(9);
        app.calls.clear();
        app.write("UPDATE account SET balance = NULL");
        app.ship();
        assertMailed(9);
    }

    @Test
    void rowsOutlastACrashOfTheOnlyInstance() {
        app.callTime = Duration.ofSeconds(2);
        app.pay(1, 5);
        app.ship();
        app.run(1);
        app.machine(0).crash(1);
        app.start(0, "");
        assertMailed(5);
    }

    @Test
    void rowsThatLeaveAfterTheLastInstanceHasStoppedAreDelivered() {
        app.pay(1, 20);
        app.stop(0);
        app.write("DELETE FROM account WHERE id < 15");
        app.start(0, "");
        assertMailed(20);
    }

    @Test
    void rowsThatTheNextQueryLeavesOutAreOnlyListed() {
        app.pay(1, 3);
        release("SELECT id, owner FROM account WHERE id < 3", "id", "owner");
        app.run(5);
        assertThat(app.mailed("")).containsExactly(1, 2);
        assertThat(app.listed()).containsExactly("INSERT 3 retry 0");
    }

    @Test
    void rowsOfADeadOwnerAreDelivered() {
        app.start(1, "");
        app.run(5);
        app.machine(1).crash(1);
        app.pay(1, 20);
        app.ship();
        assertMailed(20);
    }

    @Test
    void rowsThatTheOwnerNeverSawAreDelivered() {
        app.start(1, "");
        app.run(5);
        app.blind = 1;
        app.pay(1, 20);
        app.ship();
        assertMailed(20);
    }

    @Test
    void fullDiskLosesNoRow() {
        app.pay(1, 10);
        app.ship();
        app.machine(0).diskFull = true;
        app.run(10);
        app.machine(0).diskFull = false;
        assertMailed(10);
    }

    @Test
    void laterReceiptsDisplaceOldOnes() {
        app.write("INSERT INTO corrosion_deliveries VALUES ('mailer left 10000', 'old', 1), ('mailer2', 'other', 1)");
        app.pay(1, 1);
        app.ship();
        app.run(2);
        assertThat(app.select("SELECT row_key FROM corrosion_deliveries"))
                .hasSize(2)
                .contains("other")
                .doesNotContain("old");
    }

    @Test
    void rowsBeyondTheBoundAreListedAsFailed() {
        app.callTime = Duration.ofHours(1);
        app.pay(1, 10_100);
        app.run(1);
        app.ship();
        app.run(10);
        assertThat(app.listed())
                .hasSize(10_100)
                .filteredOn(row -> row.endsWith("retry 1"))
                .hasSize(10_000);
    }

    @Test
    void rowsAreStoredWithOnePreparedStatement() {
        app.pay(1, 20);
        app.ship();
        app.run(1);
        assertThat(app.written)
                .filteredOn(sql -> sql.startsWith("INSERT INTO corrosion_failed"))
                .hasSize(1);
    }

    @Test
    void deletionWaitsForTheRetryOfItsInsert() {
        app.isFailing = true;
        app.pay(1, 1);
        app.run(5);
        app.isFailing = false;
        app.ship();
        app.run(2);
        retry();
        assertThat(app.calls).containsExactly("INSERT 1 ann", "DELETE 1 ann");
    }

    @Test
    void failedInsertHoldsBackNoDeletionOfALaterCall() {
        app.isFailing = true;
        app.pay(1, 2);
        app.run(5);
        app.isFailing = false;
        for (String change :
                List.of("owner = 'bob' WHERE id = 2", "balance = 0", "balance = NULL WHERE id = 1", "balance = 0")) {
            app.write("UPDATE account SET " + change);
            app.run(1);
        }
        assertThat(app.calls).containsExactly("UPDATE 2 bob", "DELETE 2 bob", "INSERT 1 ann", "DELETE 1 ann");
    }

    private void restartWithSilentSeed() {
        app.stop(0);
        app.awaitSilentSeeds();
        app.start(0, "shop");
        app.run(1);
    }

    @Test
    void rowsThatPassWhileASeedIsSilentAreDelivered() {
        app.pay(1, 5);
        app.run(2);
        restartWithSilentSeed();
        app.pay(6, 20);
        app.ship();
        app.run(30);
        assertThat(app.mailed("|shop")).isEqualTo(orders(1, 20));
        assertThat(app.listed()).isEmpty();
    }

    @Test
    void instanceThatStopsBeforeItBeginsStoresWhatHasPassed() {
        restartWithSilentSeed();
        app.pay(1, 5);
        app.ship();
        restartWithSilentSeed();
        app.run(20);
        assertThat(app.mailed("shop")).isEqualTo(orders(1, 5));
    }

    @Test
    void startingInstanceRepeatsNothingThatAnotherHandles() {
        app.callTime = Duration.ofMillis(5);
        app.start(1, "shop");
        for (int order = 1; order <= 60; order++) {
            app.pay(order, order);
            app.ship();
        }
        app.run(30);
        assertThat(app.mailed("|shop")).isEqualTo(orders(1, 60));
    }

    @Test
    void handledRowThatPassesAgainWhileASeedIsSilentIsDelivered() {
        app.pay(1, 2);
        app.run(2);
        restartWithSilentSeed();
        app.write("UPDATE account SET balance = 0 WHERE id = 1", "UPDATE account SET balance = NULL, owner = 'bob'");
        app.ship();
        app.run(30);
        assertThat(app.calls).filteredOn(call -> call.startsWith("shop INSERT")).containsExactly("shop INSERT 1 bob");
        assertThat(app.listed()).isEmpty();
    }

    @Test
    void rowsThatPassWhileTheListenerBeginsAreDeliveredOnce() {
        app.callTime = Duration.ofMillis(5);
        restartWithSilentSeed();
        app.run(8);
        for (int order = 1; order <= 60; order++) {
            app.pay(order, order);
            app.ship();
        }
        app.run(30);
        assertThat(app.mailed("shop")).isEqualTo(orders(1, 60));
    }
}
