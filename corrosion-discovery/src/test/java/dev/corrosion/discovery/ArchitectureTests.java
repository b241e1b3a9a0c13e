package dev.corrosion.discovery;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.library.Architectures.layeredArchitecture;

import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;

@AnalyzeClasses(packages = "dev.corrosion", importOptions = ImportOption.DoNotIncludeTests.class)
class ArchitectureTests {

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
                    "javax.xml.stream",
                    "com.google.re2j..",
                    "io.netty..",
                    "org.jspecify..",
                    "org.slf4j..",
                    "org.apache.commons.logging..",
                    "org.springframework..",
                    "reactor..");

    @ArchTest
    static final ArchRule layersDependOnlyOnLowerLayers = layeredArchitecture()
            .consideringOnlyDependenciesInLayers()
            .layer("autoconfigure")
            .definedBy("dev.corrosion.discovery.autoconfigure..")
            .layer("registration")
            .definedBy("dev.corrosion.discovery.registration..")
            .layer("loadbalancer")
            .definedBy("dev.corrosion.discovery.loadbalancer..")
            .layer("catalogue")
            .definedBy("dev.corrosion.discovery")
            .whereLayer("autoconfigure")
            .mayNotBeAccessedByAnyLayer()
            .whereLayer("registration")
            .mayOnlyBeAccessedByLayers("autoconfigure")
            .whereLayer("loadbalancer")
            .mayOnlyBeAccessedByLayers("autoconfigure")
            .whereLayer("catalogue")
            .mayOnlyBeAccessedByLayers("autoconfigure", "registration", "loadbalancer");
}
