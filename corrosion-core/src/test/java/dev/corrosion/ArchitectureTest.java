package dev.corrosion;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.Architectures.layeredArchitecture;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.core.importer.Location;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;

/** Checks the dependencies between packages that docs/internals/architecture.md lists. */
@AnalyzeClasses(
        packages = "dev.corrosion",
        importOptions = {ImportOption.DoNotIncludeTests.class, ArchitectureTest.WithoutAntlr.class})
class ArchitectureTest {

    static final class WithoutAntlr implements ImportOption {
        @Override
        public boolean includes(Location location) {
            return !location.contains("/dev/corrosion/shaded/");
        }
    }

    /** Matches calls and method references that make a result depend on the time or on unseeded random numbers. */
    private static final DescribedPredicate<JavaAccess<?>> READS_CLOCK_OR_CHANCE =
            DescribedPredicate.describe("reads a clock or unseeded random numbers", access -> access.getTarget()
                    .getFullName()
                    .matches(
                            "java\\.(lang\\.System\\.(nanoTime|currentTimeMillis)|time\\.\\w+\\.now|lang\\.Math\\.random"
                                    + "|util\\.UUID\\.randomUUID|(util|security)\\.(\\w*Random|Date)\\.<init>)\\(\\)"));

    @ArchTest
    static final ArchRule packagesFormLayers = layeredArchitecture()
            .consideringOnlyDependenciesInLayers()
            .layer("api")
            .definedBy("dev.corrosion", "dev.corrosion.spi")
            .layer("sql")
            .definedBy("dev.corrosion.sql")
            .layer("feature")
            .definedBy("dev.corrosion.feature")
            .layer("store")
            .definedBy("dev.corrosion.store..")
            .layer("records")
            .definedBy("dev.corrosion.ledger", "dev.corrosion.crdt..", "dev.corrosion.protocol..")
            .layer("schema")
            .definedBy("dev.corrosion.schema")
            .layer("membership")
            .definedBy("dev.corrosion.membership")
            .layer("broadcast")
            .definedBy("dev.corrosion.broadcast")
            .layer("sync")
            .definedBy("dev.corrosion.sync")
            .layer("subscription")
            .definedBy("dev.corrosion.subscription..")
            .layer("query")
            .definedBy("dev.corrosion.query..")
            .layer("jdbc")
            .definedBy("dev.corrosion.jdbc")
            .layer("transport")
            .definedBy("dev.corrosion.transport..")
            .layer("node")
            .definedBy("dev.corrosion.node..")
            .layer("tls")
            .definedBy("dev.corrosion.tls")
            .layer("delivery")
            .definedBy("dev.corrosion.delivery")
            .layer("named")
            .definedBy("dev.corrosion.named")
            .layer("memory")
            .definedBy("dev.corrosion.memory")
            .whereLayer("memory")
            .mayOnlyAccessLayers("api")
            .whereLayer("delivery")
            .mayOnlyAccessLayers("api", "sql")
            .whereLayer("delivery")
            .mayOnlyBeAccessedByLayers("named")
            .whereLayer("named")
            .mayOnlyAccessLayers("api", "sql", "delivery")
            .whereLayer("named")
            .mayNotBeAccessedByAnyLayer()
            .whereLayer("node")
            .mayNotBeAccessedByAnyLayer()
            .whereLayer("tls")
            .mayNotBeAccessedByAnyLayer()
            .whereLayer("transport")
            .mayOnlyBeAccessedByLayers("node", "tls")
            .whereLayer("jdbc")
            .mayOnlyBeAccessedByLayers("node")
            .whereLayer("subscription")
            .mayOnlyBeAccessedByLayers("node")
            .whereLayer("query")
            .mayOnlyBeAccessedByLayers("subscription", "node")
            .whereLayer("sync")
            .mayOnlyBeAccessedByLayers("broadcast", "node")
            .whereLayer("broadcast")
            .mayOnlyBeAccessedByLayers("node")
            .whereLayer("membership")
            .mayOnlyBeAccessedByLayers("node")
            .whereLayer("schema")
            .mayOnlyBeAccessedByLayers("node")
            .whereLayer("records")
            .mayOnlyBeAccessedByLayers("schema", "membership", "broadcast", "sync", "subscription", "node")
            .whereLayer("sql")
            .mayOnlyBeAccessedByLayers(
                    "store", "records", "schema", "query", "subscription", "jdbc", "node", "named", "delivery")
            .whereLayer("feature")
            .mayOnlyBeAccessedByLayers("records", "transport", "node")
            .whereLayer("store")
            .mayOnlyBeAccessedByLayers("records", "schema", "query", "subscription", "jdbc", "node");

    /** {@code node} uses its components; none of them depends on it. */
    @ArchTest
    static final ArchRule nodePackagesFormLayers = layeredArchitecture()
            .consideringOnlyDependenciesInLayers()
            .layer("node")
            .definedBy("dev.corrosion.node")
            .layer("runtime")
            .definedBy("dev.corrosion.node.runtime")
            .layer("members")
            .definedBy("dev.corrosion.node.members")
            .layer("security")
            .definedBy("dev.corrosion.node.security")
            .layer("replication")
            .definedBy("dev.corrosion.node.replication")
            .layer("tombstones")
            .definedBy("dev.corrosion.node.tombstones")
            .layer("snapshot")
            .definedBy("dev.corrosion.node.snapshot")
            .layer("antientropy")
            .definedBy("dev.corrosion.node.antientropy")
            .layer("verify")
            .definedBy("dev.corrosion.node.verify")
            .layer("time")
            .definedBy("dev.corrosion.node.time")
            .layer("damage")
            .definedBy("dev.corrosion.node.damage")
            .whereLayer("damage")
            .mayOnlyAccessLayers("runtime", "members", "tombstones", "snapshot", "antientropy")
            .whereLayer("time")
            .mayOnlyAccessLayers("runtime", "antientropy", "replication")
            .whereLayer("node")
            .mayNotBeAccessedByAnyLayer()
            .whereLayer("runtime")
            .mayNotAccessAnyLayer()
            .whereLayer("members")
            .mayOnlyAccessLayers("runtime")
            .whereLayer("security")
            .mayOnlyAccessLayers("runtime")
            .whereLayer("tombstones")
            .mayOnlyAccessLayers("runtime")
            .whereLayer("replication")
            .mayOnlyAccessLayers("runtime", "security")
            .whereLayer("snapshot")
            .mayOnlyAccessLayers("runtime", "tombstones", "members")
            .whereLayer("antientropy")
            .mayOnlyAccessLayers("runtime", "snapshot", "replication", "tombstones", "security")
            .whereLayer("verify")
            .mayOnlyAccessLayers("runtime", "tombstones", "security");

    @ArchTest
    static final ArchRule crdtPackagesFormLayers = layeredArchitecture()
            .consideringOnlyDependenciesInLayers()
            .layer("values")
            .definedBy("dev.corrosion.crdt")
            .layer("replica")
            .definedBy("dev.corrosion.crdt.replica")
            .layer("compare")
            .definedBy("dev.corrosion.crdt.compare")
            .whereLayer("values")
            .mayNotAccessAnyLayer()
            .whereLayer("replica")
            .mayOnlyAccessLayers("values");

    @ArchTest
    static final ArchRule stateMachinesDoNotUseReplica = noClasses()
            .that()
            .resideInAnyPackage("dev.corrosion.membership", "dev.corrosion.broadcast", "dev.corrosion.sync")
            .should()
            .dependOnClassesThat()
            .resideInAPackage("dev.corrosion.crdt.replica");

    @ArchTest
    static final ArchRule plansDoNotUseResults = noClasses()
            .that()
            .resideInAPackage("dev.corrosion.query.plan")
            .should()
            .dependOnClassesThat()
            .resideInAPackage("dev.corrosion.query");

    @ArchTest
    static final ArchRule packagesHaveNoCycles =
            slices().matching("dev.corrosion.(**)").should().beFreeOfCycles();

    @ArchTest
    static final ArchRule stateMachinesDoNoIo = noClasses()
            .that()
            .resideInAnyPackage("dev.corrosion.membership", "dev.corrosion.broadcast", "dev.corrosion.sync")
            .should()
            .dependOnClassesThat(new DescribedPredicate<>("are clocks, threads, sockets, SQLite or Netty") {
                @Override
                public boolean test(JavaClass type) {
                    return type.getPackageName().startsWith("java.sql")
                            || type.getPackageName().startsWith("java.util.concurrent")
                            || type.getPackageName().startsWith("io.netty")
                            || type.getPackageName().startsWith("dev.corrosion.store")
                            || type.getPackageName().startsWith("dev.corrosion.sql")
                            || type.getFullName().equals("java.time.Clock")
                            || type.getFullName().equals("java.lang.Thread")
                            || type.getFullName().equals("java.net.Socket");
                }
            })
            .orShould()
            .accessTargetWhere(READS_CLOCK_OR_CHANCE);

    /** The decisions about shared rows are tested with events only. */
    @ArchTest
    static final ArchRule decisionsAboutDeliveriesDoNoIo = noClasses()
            .that()
            .resideInAPackage("dev.corrosion.delivery")
            .and()
            .haveNameMatching(".*\\.(DeliveryState|Backlog|BacklogRow|Departures|Instances|Outbox|Assignment)(\\$.*)?")
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage("java.util.concurrent..", "reactor..", "org.slf4j..")
            .orShould()
            .dependOnClassesThat()
            .haveSimpleName("Clock")
            .orShould()
            .accessTargetWhere(READS_CLOCK_OR_CHANCE);

    /** The simulation supplies their threads, time and chance. */
    @ArchTest
    static final ArchRule namedDatabasesCanBeSimulated = noClasses()
            .that()
            .resideInAPackage("dev.corrosion.named")
            .should()
            .dependOnClassesThat()
            .haveNameMatching("reactor.core.scheduler.Schedulers|java.lang.Thread")
            .orShould()
            .accessTargetWhere(READS_CLOCK_OR_CHANCE);

    @ArchTest
    static final ArchRule onlyQuicTransportUsesNetty = noClasses()
            .that()
            .resideOutsideOfPackage("dev.corrosion.transport.quic..")
            .and()
            .haveNameNotMatching(".*\\.(EventLoopThreads|NettyLoops).*") // shared with the servers of other modules
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage("io.netty..");

    @ArchTest
    static final ArchRule coreDoesNotUseSpring =
            noClasses().should().dependOnClassesThat().resideInAnyPackage("org.springframework..");
}
