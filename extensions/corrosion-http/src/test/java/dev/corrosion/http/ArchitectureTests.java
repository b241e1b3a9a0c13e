package dev.corrosion.http;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;

@AnalyzeClasses(packages = "dev.corrosion.http", importOptions = ImportOption.DoNotIncludeTests.class)
class ArchitectureTests {

    @ArchTest
    static final ArchRule apiIsIndependentOfServersAndSpring = noClasses()
            .that()
            .resideInAPackage("dev.corrosion.http")
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage("dev.corrosion.http.*..", "io.netty..", "org.springframework..");

    @ArchTest
    static final ArchRule serverIsIndependentOfSpring = noClasses()
            .that()
            .resideInAPackage("dev.corrosion.http.server")
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage(
                    "org.springframework..", "dev.corrosion.http.webflux", "dev.corrosion.http.autoconfigure");

    @ArchTest
    static final ArchRule noDependencyOnReactorNettyOrDatabind = noClasses()
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage("reactor.netty..", "tools.jackson.databind..");
}
