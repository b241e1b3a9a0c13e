package dev.corrosion.test;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;

/** Enforces the dependencies described in docs/internals/architecture.md. */
@AnalyzeClasses(packages = "dev.corrosion.test", importOptions = ImportOption.DoNotIncludeTests.class)
class ArchitectureTest {

    @ArchTest
    static final ArchRule clustersDoNotDependOnSpring = noClasses()
            .that()
            .resideInAnyPackage("dev.corrosion.test", "dev.corrosion.test.network")
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage(
                    "org.springframework..", "dev.corrosion.spring..", "dev.corrosion.test.autoconfigure..");
}
