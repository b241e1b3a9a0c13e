package dev.corrosion;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.Dependency;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Enforces what a module may use of the others, as described in docs/architecture.md. Every module may use the package
 * {@code dev.corrosion}, the public API of the core, and what {@link #ALLOWED} adds.
 */
class ModuleDependenciesTests {

    private static final String CORE = "core";
    private static final String ROOT = "dev.corrosion";

    /** Packages and classes of other modules by module. A module is named after its package below {@code dev.corrosion}. */
    private static final Map<String, Set<String>> ALLOWED = Map.ofEntries(
            Map.entry(
                    "client",
                    Set.of(
                            "dev.corrosion.internal.BackupChecksum",
                            "dev.corrosion.internal.FileMode",
                            "dev.corrosion.sql.SqlValues")),
            Map.entry(
                    "spring",
                    Set.of(
                            "dev.corrosion.internal.FileMode",
                            "dev.corrosion.client.diagnosis",
                            "dev.corrosion.client",
                            "dev.corrosion.client.protocol.SessionCodec",
                            "dev.corrosion.sql.ValueClass",
                            "dev.corrosion.node.NodeProvider",
                            "dev.corrosion.internal.WriteSubmitter",
                            "dev.corrosion.node.members.SeedRegistry",
                            "dev.corrosion.delivery")),
            Map.entry(
                    "http",
                    Set.of(
                            "dev.corrosion.internal.FileMode",
                            "dev.corrosion.client.diagnosis",
                            "dev.corrosion.memory",
                            "dev.corrosion.client.protocol",
                            "dev.corrosion.spring",
                            "dev.corrosion.spring.autoconfigure",
                            "dev.corrosion.internal.WriteSubmitter",
                            "dev.corrosion.sql.ServiceCatalogue",
                            "dev.corrosion.sql.SqlToken",
                            "dev.corrosion.sql.SqlTokenizer",
                            "dev.corrosion.OverloadedException")),
            Map.entry(
                    "discovery",
                    Set.of(
                            "dev.corrosion.internal.FileMode",
                            "dev.corrosion.client",
                            "dev.corrosion.spring",
                            "dev.corrosion.spring.autoconfigure",
                            "dev.corrosion.http",
                            "dev.corrosion.OverloadedException")),
            Map.entry("config", Set.of("dev.corrosion.spring", "dev.corrosion.spring.autoconfigure")),
            Map.entry(
                    "console",
                    Set.of(
                            "dev.corrosion.client.diagnosis",
                            "dev.corrosion.spring.autoconfigure",
                            "dev.corrosion.http",
                            "dev.corrosion.http.autoconfigure",
                            "dev.corrosion.http.webflux",
                            "dev.corrosion.spring")),
            Map.entry(
                    "postgres",
                    Set.of(
                            "dev.corrosion.memory",
                            "dev.corrosion.http",
                            "dev.corrosion.http.autoconfigure",
                            "dev.corrosion.spring.autoconfigure",
                            "dev.corrosion.sql.SqlNames",
                            "dev.corrosion.sql.SqlToken",
                            "dev.corrosion.sql.SqlTokenizer",
                            "dev.corrosion.store.ConnectionExtension")),
            Map.entry(
                    "dns",
                    Set.of(
                            "dev.corrosion.discovery",
                            "dev.corrosion.discovery.autoconfigure",
                            "dev.corrosion.discovery.internal.SnapshotMap",
                            "dev.corrosion.spring")),
            Map.entry(
                    "agent",
                    Set.of(
                            "dev.corrosion.memory",
                            "dev.corrosion.spring.actuate",
                            "dev.corrosion.spring.autoconfigure",
                            "dev.corrosion.http",
                            "dev.corrosion.http.autoconfigure",
                            "dev.corrosion.discovery.autoconfigure",
                            "dev.corrosion.config",
                            "dev.corrosion.console.autoconfigure",
                            "dev.corrosion.postgres.autoconfigure",
                            "dev.corrosion.dns.autoconfigure")),
            Map.entry(
                    "cli",
                    Set.of(
                            "dev.corrosion.internal.BackupChecksum",
                            "dev.corrosion.internal.FileMode",
                            "dev.corrosion.client.diagnosis",
                            "dev.corrosion.client",
                            "dev.corrosion.sql.SqlToken",
                            "dev.corrosion.sql.SqlTokenizer",
                            "dev.corrosion.sql.SqlValues",
                            "dev.corrosion.tls")),
            Map.entry(
                    "test",
                    Set.of(
                            "dev.corrosion.spring.autoconfigure",
                            "dev.corrosion.feature",
                            "dev.corrosion.transport",
                            "dev.corrosion.node.NodeProvider")),
            Map.entry(
                    "sample",
                    Set.of(
                            "dev.corrosion.spring",
                            "dev.corrosion.spring.listener",
                            "dev.corrosion.http.autoconfigure")));

    private static Map<String, List<JavaClass>> modules = Map.of();

    @BeforeAll
    static void importClasses() {
        JavaClasses classes = new ClassFileImporter(List.of(new ImportOption.DoNotIncludeTests())).importPackages(ROOT);
        modules = classes.stream().collect(Collectors.groupingBy(ModuleDependenciesTests::module));
    }

    @Test
    void coversEveryModule() {
        Set<String> expected = new HashSet<>(ALLOWED.keySet());
        expected.add(CORE);
        assertThat(modules.keySet()).isEqualTo(expected);
    }

    /** So the tests of all modules but the core and the starter show that the product works without Kotlin. */
    @Test
    void bringsNoKotlin() {
        assertThat(getClass().getResource("/kotlin/Metadata.class")).isNull();
    }

    /** Runtimes without the module jdk.random, such as the JRE of Eclipse Temurin, have no default generator. */
    @Test
    void needsNoRandomGeneratorThatRuntimesMayLack() {
        assertThat(modules.values().stream()
                        .flatMap(List::stream)
                        .flatMap(type -> type.getMethodCallsFromSelf().stream())
                        .filter(call -> call.getTargetOwner().isEquivalentTo(RandomGenerator.class)
                                && Set.of("getDefault", "of").contains(call.getName())))
                .isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "core",
                "client",
                "spring",
                "http",
                "discovery",
                "config",
                "console",
                "postgres",
                "dns",
                "agent",
                "cli",
                "test",
                "sample"
            })
    void usesOnlyWhatIsAllowed(String module) {
        Set<String> allowed = ALLOWED.getOrDefault(module, Set.of());
        Set<String> used = new TreeSet<>();
        Set<String> violations = new TreeSet<>();
        for (JavaClass type : modules.getOrDefault(module, List.of())) {
            for (Dependency dependency : type.getDirectDependenciesFromSelf()) {
                JavaClass target = topLevel(dependency.getTargetClass().getBaseComponentType());
                if (!target.getName().startsWith(ROOT + '.') || module(target).equals(module)) {
                    continue;
                }
                String name = allowed.contains(target.getName()) ? target.getName() : target.getPackageName();
                if (allowed.contains(name)) {
                    used.add(name);
                } else if (!name.equals(ROOT)) {
                    violations.add(dependency.getDescription());
                }
            }
        }
        assertThat(violations).isEmpty();
        assertThat(used).as("entries of ALLOWED that are in use").isEqualTo(new TreeSet<>(allowed));
    }

    private static JavaClass topLevel(JavaClass type) {
        return type.getEnclosingClass().map(ModuleDependenciesTests::topLevel).orElse(type);
    }

    private static String module(JavaClass type) {
        String[] names = type.getPackageName().split("\\.", -1);
        return names.length > 2 && ALLOWED.containsKey(names[2]) ? names[2] : CORE;
    }
}
