package dev.corrosion.simulation.scenarios;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectIteration;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectMethod;

import dev.corrosion.build.LongerAtNight;
import dev.corrosion.build.TestJvm;
import dev.corrosion.build.Tier;
import dev.corrosion.simulation.simulator.EventLog;
import dev.corrosion.simulation.simulator.World;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.platform.engine.DiscoverySelector;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;

/**
 * Runs tests of the simulation here and in a second JVM, and compares all events. Two runs in one JVM are not enough:
 * they share the order of {@code Set.of} and {@code Map.copyOf}, and the hash codes of enums.
 */
@LongerAtNight
class SameHistoryTest {

    /** Any test that runs a {@link World} can be added. */
    private static final List<DiscoverySelector> SCENARIOS = List.of(
            selectIteration(selectMethod(SimulationTest.class, "convergesDespiteFaults", "long"), 0, 2),
            selectIteration(selectMethod(FleetTest.class, "keepsItsGuarantees", "long"), 0),
            selectIteration(selectMethod(OperatorTest.class, "losesNothing", "long"), 0),
            selectMethod(SubscriptionOracleTest.class, "matchesRepeatedQueries", Path.class.getName()),
            selectMethod(SubscriptionOracleTest.class, "matchesQueriesOfManyUsers", Path.class.getName()),
            selectIteration(selectMethod(SharedWorkTest.class, "rollingRestartRepeatsNothing", "long"), 0),
            selectMethod(LeavingRowsTest.class, "rowsThatTheOwnerNeverSawAreDelivered"),
            selectMethod(ListenerSidesTest.class, "rowsThatLeaveBeforeTheirCallsReachTheirSides"),
            selectMethod(ListenerNamesTest.class, "applicationsThatSharedANameKeepItsMarks"),
            selectMethod(FirstDeploymentTest.class, "emptyNodesThatStartTogetherSkipTheOldRowsOnly"),
            selectMethod(JoiningTest.class, "installsSnapshotAfterRestartOfPeer"),
            selectClass(ReplacedMachinesTest.class),
            selectClass(RollingUpdateTest.class),
            selectMethod(WorkTest.class, "frequentWritesShareTransactionsOfTheReceiver"),
            selectMethod(WorkTest.class, "writeReachesADurableSubscriberInFewSteps"),
            selectClass(LoneNodeTest.class),
            selectIteration(selectMethod(LookupFaultsTest.class, "neverGoBack", "long"), 0),
            selectClass(UnwritablePeerTest.class),
            selectClass(LostVersionTest.class),
            selectMethod(SitesTest.class, "twelveNodesAreCalmAfterAnOutage"),
            selectIteration(selectMethod(SteadyLoadTest.class, "aFarNodeKeepsUp", SteadyLoad.Kind.class, int.class), 1),
            selectIteration(selectMethod(SitesTest.class, "rowsCrossFewTimes", SitesTest.Import.class), 2),
            selectIteration(
                    selectMethod(PartialFailureTest.class, "twelveNodes", PartialFailureTest.Failure.class, Path.class),
                    3),
            selectMethod(HandOverTest.class, "passesOnWhatItHasTakenOverToAMemberThatWasDown"),
            selectMethod(ReusedAddressTest.class, "partitionHealsAfterEachNodeHasGotANewIdentity"),
            selectMethod(CrowdLinksTest.class, "emptyNodesThatStartAtOnceBecomeCurrentAndKeepFewLinks"),
            selectMethod(DamagedDiskTest.class, "countsTheRowsThatItCannotRead"),
            selectMethod(RolledBackDiskTest.class, "crashAndAbsenceKeepTheIdentity"),
            selectMethod(DuplicateIdentityTest.class, "updatesAndDeletionsWithTheSameNumbersReachAllNodes"),
            selectIteration(selectMethod(RolloutTest.class, "replacedNodesAreAvailableWithAllRowsOnly", "long"), 0),
            selectIteration(selectMethod(ReleasesTest.class, "valuesSurviveTheirReleases", "long"), 0),
            selectMethod(
                    FirstCopyFaultsTest.class, "readyNodesHaveTheRowsFromBeforeTheirFirstStart", Path.class.getName()),
            selectMethod(RowExpiryTest.class, "oneNodeDeletesAndAnotherTakesOver"),
            selectMethod(NamedDatabaseTest.class, "scalingFromTwoToOneDoesNotStopExpiry"),
            selectMethod(TableMoveTest.class, "waitsForAnInstanceThatIgnores"),
            selectMethod(QuietHistoryTest.class, "slowNodesWithDifferentSchemas"),
            selectMethod(DeadLinksTest.class, "twoNodesStayAliveAndWritesArrive"),
            selectClass(LongAbsenceTest.class),
            selectMethod(CrashedMembersTest.class, "collectsWithShortRetentions", Path.class.getName()),
            selectClass(WholeRowsTest.class));

    /** Scenarios that take ten seconds and more. */
    private static final List<DiscoverySelector> AT_NIGHT = List.of(
            selectClass(ForgottenActorsTest.class),
            selectMethod(StormTest.class, "recoversFromAShortStorm", Path.class.getName()));

    private static final List<DiscoverySelector> CHOSEN = Tier.choose(
            SCENARIOS, Stream.concat(SCENARIOS.stream(), AT_NIGHT.stream()).toList());

    @Test
    void anotherJvmHasTheSameHistories(@TempDir Path here, @TempDir Path there) throws Exception {
        Path output = there.resolve("output");
        Process other = new ProcessBuilder(command(there))
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            recordAll(here);
            assertThat(other.waitFor())
                    .as("second JVM: %s", Files.readString(output))
                    .isZero();
        } finally {
            other.destroyForcibly().onExit().join();
        }

        assertThat(CHOSEN).allSatisfy(scenario -> assertSameEvents(history(here, scenario), history(there, scenario)));
    }

    private static List<String> command(Path directory) {
        List<String> command = TestJvm.command(
                "-Xmx1g",
                // Another generator of identity hash codes, since the usual one may give two JVMs the same.
                "-XX:+UnlockExperimentalVMOptions",
                "-XX:hashCode=0");
        System.getProperties().stringPropertyNames().stream()
                .filter(name -> name.endsWith(".seed") || name.endsWith(".seeds") || name.equals("test.nightly"))
                .forEach(name -> command.add("-D" + name + "=" + System.getProperty(name)));
        command.addAll(List.of(SameHistoryTest.class.getName(), directory.toString()));
        return command;
    }

    /** Entry point of the second JVM. */
    public static void main(String[] arguments) throws IOException {
        recordAll(Path.of(arguments[0]));
    }

    private static void recordAll(Path directory) throws IOException {
        for (DiscoverySelector scenario : CHOSEN) {
            SummaryGeneratingListener results = new SummaryGeneratingListener();
            try (PrintWriter events = new PrintWriter(Files.newBufferedWriter(history(directory, scenario)))) {
                EventLog.recording(events::println, () -> LauncherFactory.create()
                        .execute(
                                LauncherDiscoveryRequestBuilder.request()
                                        .selectors(scenario)
                                        .build(),
                                results));
            }
            var summary = results.getSummary();
            Object name = scenario.toIdentifier().orElseThrow();
            if (!summary.getFailures().isEmpty()) {
                throw new AssertionError(
                        name + " fails", summary.getFailures().get(0).getException());
            }
            assertThat(summary.getTestsSucceededCount()).as("tests of %s", name).isPositive();
            System.out.printf("recorded in %d ms: %s%n", summary.getTimeFinished() - summary.getTimeStarted(), name);
        }
    }

    private static Path history(Path directory, DiscoverySelector scenario) {
        return directory.resolve("history" + CHOSEN.indexOf(scenario));
    }

    private static void assertSameEvents(Path here, Path there) throws IOException {
        assertThat(here).isNotEmptyFile();
        try (BufferedReader ours = Files.newBufferedReader(here);
                BufferedReader theirs = Files.newBufferedReader(there)) {
            long number = 0;
            String our;
            String their;
            do {
                number++;
                our = ours.readLine();
                their = theirs.readLine();
            } while (our != null && Objects.equals(our, their));
            assertThat(their)
                    .as("event %d (nanoseconds, event, hash of the content)", number)
                    .isEqualTo(our);
        }
    }
}
