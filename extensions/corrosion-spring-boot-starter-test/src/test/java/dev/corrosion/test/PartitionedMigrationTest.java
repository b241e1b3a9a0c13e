package dev.corrosion.test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.corrosion.delivery.DeliveryTables;
import dev.corrosion.delivery.OneTimeJob;
import dev.corrosion.delivery.OneTimeRun;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests a one-time job that multiplies a price of 5 by 100, on whole nodes that are cut off or crash. */
@Tag("medium")
class PartitionedMigrationTest {

    private static final Duration SOON = Duration.ofMinutes(2);

    private final TestCluster cluster = TestCluster.of(3)
            .seed(1)
            .schema("CREATE TABLE prices (id TEXT PRIMARY KEY, n INTEGER);" + DeliveryTables.SCHEMA)
            .options(options -> options.name("shop"))
            .start();

    private volatile boolean isOver;

    @BeforeEach
    void fill() {
        cluster.node(0).write("INSERT INTO prices VALUES ('tea', 5)");
        cluster.awaitConverged(SOON);
    }

    @AfterEach
    void stop() {
        isOver = true;
        cluster.close();
    }

    private final class Instance {
        final TestNode node;
        final OneTimeRun run;

        Instance(int number) {
            node = cluster.node(number);
            run = new OneTimeRun(node.corrosion(), new OneTimeJob("to-cents", "shop", false, "ToCents"), false);
        }

        boolean begin() {
            return run.begin(() -> isOver);
        }

        void migrate() {
            node.write("UPDATE prices SET n = n * 100");
            run.finish(() -> isOver);
        }

        /** Completes with whether this instance has run the job. */
        CompletableFuture<Boolean> start() {
            return CompletableFuture.supplyAsync(
                    () -> {
                        boolean runs = begin();
                        if (runs) {
                            migrate();
                        }
                        assertThat(node.query("SELECT n FROM prices").get(0).getLong("n"))
                                .isEqualTo(500);
                        return runs;
                    },
                    task -> new Thread(task).start());
        }

        void awaitTrouble(String pattern) {
            await().untilAsserted(() -> assertThat(run.delay()
                            .filter(OneTimeRun.Delay::isTrouble)
                            .map(OneTimeRun.Delay::text)
                            .orElse(""))
                    .containsPattern(pattern + " at \\S+Z, in \\d+ s"));
        }
    }

    @Test
    @Tag("long")
    void runsOnceIfInstancesStartOnBothSidesOfAShortPartition() {
        cluster.isolate(cluster.node(0));
        List<Instance> instances = List.of(new Instance(0), new Instance(1));
        List<CompletableFuture<Boolean>> runs =
                instances.stream().map(Instance::start).toList();
        instances.forEach(instance -> instance.awaitTrouble("It begins without it"));

        cluster.heal();

        assertThat(runs).map(CompletableFuture::join).containsExactlyInAnyOrder(true, false);
    }

    @Test
    void runsOnceIfTheClaimantFinishesBehindAShortPartition() {
        Instance claimant = new Instance(0);
        assertThat(claimant.begin()).isTrue();
        cluster.isolate(claimant.node);
        claimant.migrate();
        Instance other = new Instance(1);
        CompletableFuture<Boolean> run = other.start();
        other.awaitTrouble("another one takes over");

        cluster.heal();

        assertThat(run.join()).isFalse();
    }

    @Test
    @Tag("long")
    void oneOfTheOthersTakesOverFromAClaimantThatHasCrashed() {
        assertThat(new Instance(0).begin()).isTrue();
        List<Instance> others = List.of(new Instance(1), new Instance(2));
        List<CompletableFuture<Boolean>> runs =
                others.stream().map(Instance::start).toList();

        cluster.kill(cluster.node(0));

        others.forEach(other -> other.awaitTrouble("another one takes over"));
        assertThat(runs).map(CompletableFuture::join).containsExactlyInAnyOrder(true, false);
    }
}
