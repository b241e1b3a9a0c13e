package dev.corrosion.simulation.scenarios;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.protocol.Wire;
import dev.corrosion.protocol.broadcast.Changes;
import dev.corrosion.protocol.sync.SnapshotHeader;
import dev.corrosion.simulation.simulator.Crowd;
import dev.corrosion.simulation.simulator.Delivery;
import dev.corrosion.simulation.simulator.Invariant;
import dev.corrosion.simulation.simulator.LogsDisabled;
import dev.corrosion.simulation.simulator.Machine;
import dev.corrosion.simulation.simulator.Sites;
import dev.corrosion.simulation.simulator.World;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** The cluster does not fill a limited link between two sites, neither with its repair after an outage nor with copies of rows. */
@Tag("medium")
@ExtendWith(LogsDisabled.class)
class SitesTest {

    private static final int QUEUE_BYTES = 24_000;
    private static final int BATCHES = 30;
    private static final int ROWS_OF_A_BATCH = 100;

    /** Each row has this many random bytes, which no encoding can save, in 200 bytes of text. */
    private static final int RANDOM_BYTES = 50;

    enum Import {
        BATCHES,
        ONE_TRANSACTION,
        DURING_AN_OUTAGE
    }

    private final Path directory;

    SitesTest(@TempDir Path directory) {
        this.directory = directory;
    }

    @Test
    void twelveNodesAreCalmAfterAnOutage() {
        checkOutage(12, 2, 250, 15);
    }

    @Tag("long")
    @ParameterizedTest
    @CsvSource({"5, 100, 15", "16, 150, 30", "36, 500, 15", "36, 200, 60", "72, 1000, 15"})
    void manyNodesAreCalmAfterAnOutage(int size, int kbit, int seconds) {
        checkOutage(size, 2, kbit, seconds);
    }

    /** A third of the regions are cut off. {@code -Dcrowd.size}, {@code -Dcrowd.regions} and {@code -Dcrowd.kbit} change the cluster. */
    @Tag("long")
    @Test
    void manyRegionsAreCalmAfterAnOutage() {
        checkOutage(
                Integer.getInteger("crowd.size", 36),
                Integer.getInteger("crowd.regions", 6),
                Integer.getInteger("crowd.kbit", 1000),
                90); // a node that has missed a rumor may need several comparisons of views
    }

    /** If each node probed all lost members itself, it would begin about 40 handshakes on average. */
    @Tag("long")
    @Test
    void nodesShareTheProbesOfLostRegions() {
        try (Sites sites = new Sites(directory, 135, 9, Duration.ofMillis(200))) {
            sites.limit(1000);
            Crowd.Load before = sites.crowd.load();
            sites.crowd.divide(sites.far);
            sites.world.run(Duration.ofSeconds(10));
            assertThat(sites.crowd.load().minus(before).handshakes() / 135).isLessThan(25);
        }
    }

    private void checkOutage(int size, int regions, int kbit, int maxSeconds) {
        try (Sites sites = new Sites(directory, size, regions, Duration.ofMillis(8L * QUEUE_BYTES / kbit))) {
            Crowd crowd = sites.crowd;
            sites.limit(kbit);
            double calm = sites.writeFor(20);
            assertThat(crowd.memberEvents("suspected")).isZero();

            crowd.divide(sites.far);
            sites.writeFor(20);
            sites.world.links.heal();
            double healed = crowd.await(
                    "see each other", crowd.running(), Crowd.seesExactly(crowd.running()), Duration.ofMinutes(2));
            long before = crowd.memberEvents("suspected");
            double afterwards = sites.writeFor(30);
            crowd.awaitNotes(Duration.ofSeconds(10));
            sites.world.run(Duration.ofMinutes(2)); // until then, the nodes still open links across the outage
            double later = sites.writeFor(30);
            long suspicions = crowd.memberEvents("suspected") - before;

            crowd.print(String.format(
                    Locale.ROOT,
                    "link of %d kbit/s: %.0f when calm, alive after %.1f s, then %.0f, and %.0f two minutes later; %d suspicions",
                    kbit,
                    calm,
                    healed,
                    afterwards,
                    later,
                    suspicions));
            assertThat(healed).isLessThanOrEqualTo(maxSeconds);
            assertThat(suspicions).isZero();
            assertThat(afterwards).isLessThanOrEqualTo(3 * calm); // includes the writes of the outage
            assertThat(later).isLessThanOrEqualTo(1.5 * calm);
            crowd.awaitWhole(Duration.ZERO);
        }
    }

    @Tag("long")
    @ParameterizedTest
    @CsvSource({"12, 250, 4, 30", "36, 200, 1, 30", "36, 200, 12, 150", "36, 500, 12, 30"})
    void theLinkIsCalmAfterFarNodesHaveCrashedAndStarted(int size, int kbit, int crashes, int seconds) {
        try (Sites sites = new Sites(directory, size, Duration.ofMillis(8L * QUEUE_BYTES / kbit))) {
            sites.limit(kbit);
            double calm = sites.writeFor(20);
            sites.far.subList(0, crashes).forEach(machine -> machine.crash(1));
            sites.writeFor(20);
            long before = sites.crowd.memberEvents("down");

            sites.far.subList(0, crashes).forEach(Machine::start);
            double whole = sites.crowd.awaitWhole(Duration.ofMinutes(2));
            sites.writeFor(seconds);

            double later = sites.writeFor(30);
            sites.crowd.print(String.format(
                    Locale.ROOT,
                    "%d starts behind %d kbit/s: whole after %.1f s, %.0f kbit/s at the end, %d times down",
                    crashes,
                    kbit,
                    whole,
                    later,
                    sites.crowd.memberEvents("down") - before));
            assertThat(later).isLessThanOrEqualTo(2 * calm);
            sites.crowd.awaitWhole(Duration.ZERO);
        }
    }

    /** Each node owes the coordinator a report one minute after its start, and most have no link to it. */
    @Tag("long")
    @Test
    void nodesThatStartedTogetherDoNotConnectToTheCoordinatorAtOnce() {
        try (Sites sites = new Sites(directory, 36, Duration.ofSeconds(1))) {
            sites.writeFor(10);
            Crowd.Load before = sites.crowd.load();
            sites.writeFor(30);
            assertThat(sites.crowd.load().minus(before).handshakes()).isLessThan(6);
        }
    }

    /** Most links to the far site are not open again yet. */
    @Tag("long")
    @ParameterizedTest
    @CsvSource({"12, 250", "36, 500"})
    void aSiteThatDiesJustAfterAnOutageIsFound(int size, int kbit) {
        try (Sites sites = new Sites(directory, size, Duration.ofMillis(8L * QUEUE_BYTES / kbit))) {
            Crowd crowd = sites.crowd;
            sites.limit(kbit);
            crowd.divide(sites.far);
            sites.world.run(Duration.ofSeconds(20));
            sites.world.links.heal();
            crowd.awaitWhole(Duration.ofMinutes(1));

            sites.far.forEach(machine -> machine.crash(1));
            crowd.print("down after " + crowd.awaitWhole(Duration.ofSeconds(40)) + " s");
        }
    }

    @ParameterizedTest
    @EnumSource
    void rowsCrossFewTimes(Import how) {
        checkImport(9, how, 2.5);
    }

    @Tag("long")
    @ParameterizedTest
    @EnumSource
    void rowsCrossFewTimesAmongManyNodes(Import how) {
        checkImport(24, how, 4.5);
    }

    private void checkImport(int size, Import how, double maxCopies) {
        try (Sites sites = new Sites(directory, size, Duration.ofSeconds(4))) {
            Crowd crowd = sites.crowd;
            long[] crossed = {0};
            sites.world.watch(new Invariant() {
                @Override
                public void delivered(Delivery delivery) {
                    if (sites.world.links.regionOf(delivery.from()) != sites.world.links.regionOf(delivery.to())
                            && Wire.decode(delivery.payload()) instanceof Changes) {
                        crossed[0] += delivery.payload().length;
                    }
                }
            });
            sites.limit(10_000);
            if (how == Import.DURING_AN_OUTAGE) {
                crowd.divide(sites.far);
                sites.world.run(Duration.ofSeconds(20));
            }

            int rows = BATCHES * ROWS_OF_A_BATCH;
            int each = how == Import.ONE_TRANSACTION ? rows : ROWS_OF_A_BATCH;
            Random random = new Random(1);
            for (int first = 0; first < rows; first += each) {
                sites.world.write(
                        sites.world.machines.get(0),
                        IntStream.range(first, first + each)
                                .mapToObj(id -> row(id, random))
                                .collect(Collectors.joining(",", "INSERT INTO note VALUES ", "")));
            }
            sites.world.run(Duration.ofSeconds(1));
            sites.world.links.heal();
            double seconds = crowd.await(
                    "have the rows",
                    crowd.running(),
                    machine -> Crowd.count(machine, "note") == rows,
                    Duration.ofSeconds(30));

            double copies = (double) crossed[0] / (rows * RANDOM_BYTES);
            crowd.print(String.format(
                    Locale.ROOT,
                    "%s: %d kB of changes cross, %.1f times the least possible, in %.1f s",
                    how,
                    crossed[0] / 1000,
                    copies,
                    1 + seconds));
            assertThat(copies).isBetween(1.0, maxCopies);
        }
    }

    @Test
    void newNodesTakeTheirSnapshotsInTheirOwnSite() {
        try (Sites sites = new Sites(directory, 3, Duration.ofSeconds(4))) {
            Crowd crowd = sites.crowd;
            sites.world.write(sites.world.machines.get(0), "INSERT INTO note VALUES (1, hex(zeroblob(1500000)))");
            sites.world.run(Duration.ofSeconds(5));
            List<InetSocketAddress> sources = new ArrayList<>();
            sites.world.watch(new Invariant() {
                @Override
                public void delivered(Delivery delivery) {
                    if (Wire.decode(delivery.payload()) instanceof SnapshotHeader) {
                        sources.add(delivery.from());
                    }
                }
            });
            Machine added = crowd.add();
            Machine near = sites.far.get(0);
            sites.world.links.assignRegion(added.address, 1);
            // The far members answer first.
            near.pausedUntil = sites.world.time.now() + Duration.ofMillis(700).toNanos();

            added.start();

            crowd.awaitWhole(Duration.ofSeconds(10));
            assertThat(sources).containsOnly(near.address);
        }
    }

    /** Readings that the lag of a node explains do not count, but one stall must not spoil them for long. */
    @Test
    void nodesFindTheirSitesSoonAfterAStall() {
        try (Crowd crowd = new Crowd(directory, 18, 2)) {
            World world = crowd.world;
            world.namesRegions = false;
            crowd.form();
            world.machines.forEach(machine -> machine.pausedUntil =
                    world.time.now() + Duration.ofMillis(1200).toNanos());

            crowd.await(
                    "see a region for each member",
                    crowd.running(),
                    machine -> Crowd.present(machine).stream()
                            .noneMatch(member -> member.region().isEmpty()),
                    Duration.ofSeconds(30));
        }
    }

    private static String row(int id, Random random) {
        byte[] bytes = new byte[RANDOM_BYTES];
        random.nextBytes(bytes);
        return "(" + id + ", '" + HexFormat.of().formatHex(bytes) + " available".repeat(10) + "')";
    }
}
