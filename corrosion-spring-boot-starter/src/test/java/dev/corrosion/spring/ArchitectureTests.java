package dev.corrosion.spring;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.Architectures.layeredArchitecture;

import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;

@AnalyzeClasses(packages = "dev.corrosion.spring", importOptions = ImportOption.DoNotIncludeTests.class)
class ArchitectureTests {

    @ArchTest
    static final ArchRule layersDependDownwards = layeredArchitecture()
            .consideringOnlyDependenciesInLayers()
            .layer("beans")
            .definedBy("dev.corrosion.spring.autoconfigure..")
            .layer("operations")
            .definedBy("dev.corrosion.spring.actuate..")
            .layer("listeners")
            .definedBy("dev.corrosion.spring.listener..")
            .layer("access")
            .definedBy("dev.corrosion.spring")
            .layer("transactions")
            .definedBy("dev.corrosion.spring.transaction")
            .layer("observations")
            .definedBy("dev.corrosion.spring.observation..")
            .whereLayer("beans")
            .mayNotBeAccessedByAnyLayer()
            .whereLayer("operations")
            .mayOnlyBeAccessedByLayers("beans")
            .whereLayer("listeners")
            .mayOnlyBeAccessedByLayers("beans", "operations")
            .whereLayer("access")
            .mayOnlyBeAccessedByLayers("beans", "listeners")
            .whereLayer("transactions")
            .mayNotAccessAnyLayer()
            .whereLayer("observations")
            .mayOnlyBeAccessedByLayers("beans", "access");

    @ArchTest
    static final ArchRule partsOfAutoConfigurationDependDownwards = layeredArchitecture()
            .consideringOnlyDependenciesInLayers()
            .layer("startup")
            .definedBy("dev.corrosion.spring.autoconfigure.startup")
            .layer("beans")
            .definedBy("dev.corrosion.spring.autoconfigure")
            .layer("databases")
            .definedBy("dev.corrosion.spring.autoconfigure.databases")
            .layer("opening")
            .definedBy("dev.corrosion.spring.autoconfigure.opening")
            .layer("readiness")
            .definedBy("dev.corrosion.spring.autoconfigure.readiness")
            .layer("lifecycle")
            .definedBy("dev.corrosion.spring.autoconfigure.lifecycle")
            .layer("settings")
            .definedBy("dev.corrosion.spring.autoconfigure.settings")
            .whereLayer("startup")
            .mayNotBeAccessedByAnyLayer()
            .whereLayer("databases")
            .mayOnlyAccessLayers("settings")
            .whereLayer("opening")
            .mayOnlyAccessLayers("readiness", "lifecycle", "settings")
            .whereLayer("readiness")
            .mayOnlyAccessLayers("lifecycle", "settings")
            .whereLayer("lifecycle")
            .mayNotAccessAnyLayer()
            .whereLayer("settings")
            .mayNotAccessAnyLayer();

    /** Applications may use Micrometer without Spring Boot's health module, and vice versa. */
    @ArchTest
    static final ArchRule metricsDoNotDependOnHealth = noClasses()
            .that()
            .haveSimpleName("CorrosionMetrics")
            .should()
            .transitivelyDependOnClassesThat()
            .resideInAPackage("org.springframework.boot.health..");
}
