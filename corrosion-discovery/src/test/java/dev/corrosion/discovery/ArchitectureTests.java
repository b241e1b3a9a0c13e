package dev.corrosion.discovery;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.Architectures.layeredArchitecture;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import com.tngtech.archunit.library.dependencies.SliceAssignment;
import com.tngtech.archunit.library.dependencies.SliceIdentifier;
import dev.corrosion.Corrosion;
import dev.corrosion.discovery.writer.CatalogWrite;
import java.util.List;
import java.util.Set;

/** Enforces the layers that docs/internals/architecture.md describes. */
@AnalyzeClasses(packages = "dev.corrosion.discovery", importOptions = ImportOption.DoNotIncludeTests.class)
class ArchitectureTests {

    private static final String ROOT = "dev.corrosion.discovery.";

    /** Enums of the API, which users find in the root package, and which all layers use. */
    private static final Set<String> TERMS = Set.of("ServiceStatus", "Standing");

    @ArchTest
    static final ArchRule dependsOnlyOnTheseLibraries = classes()
            .that()
            .resideInAPackage("dev.corrosion.discovery..")
            .should()
            .onlyDependOnClassesThat()
            .resideInAnyPackage(
                    "dev.corrosion..",
                    "java..",
                    "javax.net.ssl",
                    "javax.security.auth.x500",
                    "javax.xml.stream",
                    "com.google.re2j..",
                    "feign",
                    "io.micrometer..",
                    "io.netty..",
                    "jakarta.servlet..",
                    "org.jspecify..",
                    "org.reactivestreams",
                    "org.slf4j..",
                    "org.apache.commons.logging..",
                    "org.springframework..",
                    "reactor..");

    /** The client of an agent may have no Netty. Only a node runs the checks of other processes. */
    @ArchTest
    static final ArchRule onlyChecksUseNetty = noClasses()
            .that()
            .resideOutsideOfPackage(ROOT + "foreign")
            .should()
            .dependOnClassesThat()
            .resideInAPackage("io.netty..");

    @ArchTest
    static final ArchRule layersUseOnlyLowerLayers = layeredArchitecture()
            .consideringOnlyDependenciesInLayers()
            .ensureAllClassesAreContainedInArchitecture()
            .layer("catalogue")
            .definedBy(parts("terms", "catalog", "entries"))
            .layer("writer")
            .definedBy(parts("writer"))
            .layer("registration")
            .definedBy(parts("registration", "foreign"))
            .layer("Spring Cloud")
            .definedBy(parts("root", "loadbalancer", "configserver"))
            .layer("Consul")
            .definedBy(parts("consul", "consul.filter"))
            .layer("Eureka")
            .definedBy(parts("eureka"))
            .layer("Prometheus")
            .definedBy(parts("prometheus"))
            .layer("auto-configuration")
            .definedBy(parts("autoconfigure"))
            .whereLayer("catalogue")
            .mayNotAccessAnyLayer()
            .whereLayer("writer")
            .mayOnlyAccessLayers("catalogue")
            .whereLayer("registration")
            .mayOnlyAccessLayers("catalogue", "writer")
            .whereLayer("Spring Cloud")
            .mayOnlyAccessLayers("catalogue", "registration")
            .whereLayer("Consul")
            .mayOnlyAccessLayers("catalogue", "registration")
            .whereLayer("Eureka")
            .mayOnlyAccessLayers("catalogue", "writer", "registration")
            .whereLayer("Prometheus")
            .mayOnlyAccessLayers("catalogue");

    @ArchTest
    static final ArchRule oneClassWritesTheTables = noClasses()
            .that()
            .doNotBelongToAnyOf(CatalogWrite.class)
            .should()
            .accessTargetWhere(DescribedPredicate.describe(
                    "a write to the node",
                    access -> access.getTargetOwner().isAssignableTo(Corrosion.class)
                            && access.getName().matches("write.*|dataSource")));

    @ArchTest
    static final ArchRule partsHaveNoCycles = slices().assignedFrom(new SliceAssignment() {
                @Override
                public SliceIdentifier getIdentifierOf(JavaClass type) {
                    return SliceIdentifier.of(part(type));
                }

                @Override
                public String getDescription() {
                    return "the parts of discovery";
                }
            })
            .should()
            .beFreeOfCycles();

    private static DescribedPredicate<JavaClass> parts(String... names) {
        return DescribedPredicate.describe(
                String.join(", ", names), type -> List.of(names).contains(part(type)));
    }

    /** Returns the package of a type below the root, unless it is one of the {@link #TERMS}. */
    private static String part(JavaClass type) {
        String name = type.getBaseComponentType().getName().replaceFirst("\\$.*", "");
        if (!name.startsWith(ROOT)) {
            return "outside";
        }
        String below = name.substring(ROOT.length());
        if (TERMS.contains(below)) {
            return "terms";
        }
        return below.contains(".") ? below.substring(0, below.lastIndexOf('.')) : "root";
    }
}
