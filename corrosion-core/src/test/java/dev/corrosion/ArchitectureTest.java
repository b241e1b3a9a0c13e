package dev.corrosion;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.Architectures.layeredArchitecture;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import dev.corrosion.build.Project;
import java.io.IOException;

/** Checks the dependencies between packages that docs/internals/architecture.md lists. */
@AnalyzeClasses(packages = "dev.corrosion", importOptions = ImportOption.DoNotIncludeTests.class)
class ArchitectureTest {

    /** Matches calls and method references that make a result depend on the time or on unseeded random numbers. */
    private static final DescribedPredicate<JavaAccess<?>> READS_CLOCK_OR_CHANCE =
            DescribedPredicate.describe("reads a clock or unseeded random numbers", access -> access.getTarget()
                    .getFullName()
                    .matches(
                            "java\\.(lang\\.System\\.(nanoTime|currentTimeMillis)|time\\.\\w+\\.now|lang\\.Math\\.random"
                                    + "|util\\.UUID\\.randomUUID|(util|security)\\.(\\w*Random|Date)\\.<init>)\\(\\)"));

    @ArchTest
    static void packagesFormLayers(JavaClasses classes) throws IOException {
        PackageTable table = PackageTable.read(Project.ROOT.resolve("docs/internals/architecture.md"));
        assertThat(classes.stream().flatMap(type -> type.getDirectDependenciesFromSelf().stream()))
                .isNotEmpty()
                .filteredOn(use -> !table.allows(
                        use.getOriginClass().getPackageName(),
                        use.getTargetClass().getPackageName()))
                .extracting(use -> use.getOriginClass().getName() + " uses "
                        + use.getTargetClass().getName())
                .as("dependencies that the tables of docs/internals/architecture.md do not allow")
                .isEmpty();
    }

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
            .haveNameMatching(
                    ".*\\.(DeliveryState|Backlog|BacklogRow|Departures|Instances|Outbox|Assignment|Claim)(\\$.*)?")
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

    /** Tracing agents record all statements that are made in another way. {@code BoundQuery} has the queries of HTTP clients. */
    @ArchTest
    static final ArchRule statementsAreMadeInOnePlace = noClasses()
            .that()
            .haveNameNotMatching(".*\\.(PlainSql|DriverConnection|BoundQuery)")
            .should()
            .accessTargetWhere(
                    DescribedPredicate.describe(
                            "makes a statement or a connection",
                            access -> access.getTarget()
                                    .getFullName()
                                    .matches(
                                            "(java\\.sql|org\\.sqlite)\\.[\\w.]+\\.(createStatement|prepareStatement|createConnection)\\(.*|java\\.sql\\.DriverManager\\..*")))
            .because("PlainSql.prepare and NativeLibrary.connect hide Corrosion's own SQL from tracing agents");

    @ArchTest
    static final ArchRule coreDoesNotUseSpring =
            noClasses().should().dependOnClassesThat().resideInAnyPackage("org.springframework..");
}
