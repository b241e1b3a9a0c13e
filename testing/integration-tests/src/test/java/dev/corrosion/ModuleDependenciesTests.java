package dev.corrosion;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.Architectures.layeredArchitecture;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import java.io.IOException;
import java.io.InputStream;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.random.RandomGenerator;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.asm.ClassReader;

/**
 * Enforces what a module may use of the others, as described in docs/internals/architecture.md. Every module may use
 * corrosion-api, corrosion-common, and what {@link #ALLOWED} adds.
 */
class ModuleDependenciesTests {

    private static final String CORE = "core";
    private static final String ROOT = "dev.corrosion";
    private static final int CLASS_ENTRY = 7;

    /** Packages of corrosion-api, corrosion-common and corrosion-coordination. */
    private static final Pattern SHARED =
            Pattern.compile("dev\\.corrosion(\\.(sql|memory|delivery|named|values|internal)(\\..*)?)?");

    /** Packages and classes of other modules by module. A module is named after its package below {@code dev.corrosion}. */
    private static final Map<String, Set<String>> ALLOWED = Map.ofEntries(
            Map.entry("client", Set.of()),
            Map.entry(
                    "spring",
                    Set.of(
                            "dev.corrosion.client.catalog",
                            "dev.corrosion.client.protocol.Operation",
                            "dev.corrosion.client.diagnosis",
                            "dev.corrosion.client",
                            "dev.corrosion.client.protocol.SessionCodec",
                            "dev.corrosion.node.NodeProvider",
                            "dev.corrosion.store.sqlite.NativeLibrary",
                            "dev.corrosion.store.sqlite.routines",
                            "dev.corrosion.store.sqlite.rewrite.Extremes",
                            "dev.corrosion.jdbc.JdbcTimes",
                            "dev.corrosion.jdbc.DataSources")),
            Map.entry(
                    "http",
                    Set.of(
                            "dev.corrosion.spring.autoconfigure.settings.BundlePasswords",
                            "dev.corrosion.client.internal",
                            "dev.corrosion.spring.internal",
                            "dev.corrosion.client.diagnosis",
                            "dev.corrosion.client.protocol",
                            "dev.corrosion.spring",
                            "dev.corrosion.spring.autoconfigure")),
            Map.entry(
                    "discovery",
                    Set.of(
                            "dev.corrosion.spring.autoconfigure.opening.EarlyDatabase",
                            "dev.corrosion.spring.autoconfigure.readiness.NodeReadiness",
                            "dev.corrosion.spring.position.Positions",
                            "dev.corrosion.client.catalog",
                            "dev.corrosion.client.protocol.Operation",
                            "dev.corrosion.client.traffic",
                            "dev.corrosion.spring.internal",
                            "dev.corrosion.spring",
                            "dev.corrosion.spring.autoconfigure.startup.BootVersionCheck",
                            "dev.corrosion.spring.autoconfigure",
                            "dev.corrosion.http")),
            Map.entry(
                    "config",
                    Set.of(
                            "dev.corrosion.spring.autoconfigure.opening.EarlyDatabase",
                            "dev.corrosion.spring",
                            "dev.corrosion.spring.internal",
                            "dev.corrosion.spring.autoconfigure.startup.BootVersionCheck",
                            "dev.corrosion.spring.autoconfigure")),
            Map.entry(
                    "console",
                    Set.of(
                            "dev.corrosion.client.traffic",
                            "dev.corrosion.spring.internal",
                            "dev.corrosion.client.diagnosis",
                            "dev.corrosion.spring.autoconfigure",
                            "dev.corrosion.http",
                            "dev.corrosion.http.autoconfigure",
                            "dev.corrosion.http.webflux",
                            "dev.corrosion.spring")),
            Map.entry(
                    "postgres",
                    Set.of(
                            "dev.corrosion.spring.autoconfigure.settings.BundlePasswords",
                            "dev.corrosion.client.internal",
                            "dev.corrosion.spring.internal",
                            "dev.corrosion.spring",
                            "dev.corrosion.spring.autoconfigure",
                            "dev.corrosion.store.sqlite.NativeLibrary",
                            "dev.corrosion.store.sqlite.rewrite.ValueFunction",
                            "dev.corrosion.store.sqlite.ConnectionExtension")),
            Map.entry(
                    "dns",
                    Set.of(
                            "dev.corrosion.spring.internal",
                            "dev.corrosion.discovery",
                            "dev.corrosion.discovery.autoconfigure",
                            "dev.corrosion.discovery.catalog.Columns",
                            "dev.corrosion.discovery.catalog.NodeRows",
                            "dev.corrosion.discovery.catalog.ServiceName",
                            "dev.corrosion.discovery.catalog.SnapshotMap",
                            "dev.corrosion.spring")),
            Map.entry(
                    "agent",
                    Set.of(
                            "dev.corrosion.spring",
                            "dev.corrosion.spring.internal",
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
                            "dev.corrosion.client.catalog",
                            "dev.corrosion.client.protocol.Operation",
                            "dev.corrosion.client.traffic",
                            "dev.corrosion.client.diagnosis",
                            "dev.corrosion.client",
                            "dev.corrosion.tls",
                            "dev.corrosion.crdt.PackedKey",
                            "dev.corrosion.crdt.TableOptions",
                            "dev.corrosion.crdt.replica.ParkedValues",
                            "dev.corrosion.store.file.DatabaseLock",
                            "dev.corrosion.node.damage.OldWal",
                            "dev.corrosion.store.sqlite.Indexes",
                            "dev.corrosion.store.sqlite.NativeLibrary",
                            "dev.corrosion.store.sqlite.SqlErrors")),
            Map.entry(
                    "test",
                    Set.of(
                            "dev.corrosion.spring.autoconfigure.lifecycle.CorrosionOpener",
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

    private static JavaClasses classes;
    private static Map<String, List<JavaClass>> modules = Map.of();

    @BeforeAll
    static void importClasses() {
        classes = new ClassFileImporter(List.of(new ImportOption.DoNotIncludeTests())).importPackages(ROOT);
        modules = classes.stream().collect(Collectors.groupingBy(type -> module(type.getPackageName())));
    }

    @Test
    void coversEveryModule() {
        Set<String> expected = new HashSet<>(ALLOWED.keySet());
        expected.add(CORE);
        assertThat(modules.keySet()).isEqualTo(expected);
    }

    @Test
    void modulesGiveTheirOwnStatementsAsSuch() {
        noClasses()
                .that()
                .resideOutsideOfPackages("..cli..", "..sample..", "..test..")
                .and()
                .areNotAssignableTo(Corrosion.class)
                .and()
                .haveNameNotMatching(
                        ".*\\.(WithoutLocalNode|ClientInternals|CorrosionTemplate|Transactions|SessionOperations)")
                .should()
                .accessTargetWhere(DescribedPredicate.describe(
                        "runs a statement on a node",
                        access -> access.getTargetOwner().isAssignableTo(Corrosion.class)
                                && Set.of("query", "forEachRow", "write").contains(access.getName())))
                .because("only the statements of users may bypass ModuleSql")
                .check(classes);
    }

    @Test
    void subjectsOfCommandLineDependDownwards() {
        layeredArchitecture()
                .consideringOnlyDependenciesInLayers()
                .layer("commands")
                .definedBy("dev.corrosion.cli")
                .layer("config")
                .definedBy("dev.corrosion.cli.config")
                .layer("backup")
                .definedBy("dev.corrosion.cli.backup")
                .layer("data")
                .definedBy("dev.corrosion.cli.data")
                .layer("support")
                .definedBy("dev.corrosion.cli.support")
                .whereLayer("config")
                .mayOnlyAccessLayers("support")
                .whereLayer("backup")
                .mayOnlyAccessLayers("data", "support")
                .whereLayer("data")
                .mayOnlyAccessLayers("support")
                .whereLayer("support")
                .mayNotAccessAnyLayer()
                .check(classes);
    }

    @Test
    void routinesDoNotDependOnTranslator() {
        noClasses()
                .that()
                .resideInAPackage("dev.corrosion.postgres.sql.routines")
                .should()
                .dependOnClassesThat()
                .resideInAPackage("dev.corrosion.postgres.sql")
                .check(classes);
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
    void usesOnlyWhatIsAllowed(String module) throws IOException {
        Set<String> allowed = ALLOWED.getOrDefault(module, Set.of());
        Set<String> used = new TreeSet<>();
        Set<String> violations = new TreeSet<>();
        for (JavaClass type : modules.getOrDefault(module, List.of())) {
            for (String target : usedBy(type)) {
                String inPackage = target.substring(0, target.lastIndexOf('.'));
                String name = allowed.contains(target) ? target : inPackage;
                if (allowed.contains(name)) {
                    used.add(name);
                } else if (!module(inPackage).equals(module)
                        && !SHARED.matcher(inPackage).matches()) {
                    violations.add(type.getName() + " uses " + target);
                }
            }
        }

        assertThat(violations).isEmpty();
        assertThat(used).as("entries of ALLOWED that are in use").isEqualTo(new TreeSet<>(allowed));
    }

    /** Returns the top-level classes of this project that a class uses. */
    private static Set<String> usedBy(JavaClass type) throws IOException {
        Set<String> names = new TreeSet<>();
        type.getDirectDependenciesFromSelf()
                .forEach(dependency -> names.add(
                        dependency.getTargetClass().getBaseComponentType().getName()));
        // Of a constant that the compiler has inlined, only the class in the constant pool remains.
        try (InputStream bytes = type.getSource().orElseThrow().getUri().toURL().openStream()) {
            ClassReader reader = new ClassReader(bytes);
            char[] buffer = new char[reader.getMaxStringLength()];
            for (int item = 1; item < reader.getItemCount(); item++) {
                int offset = reader.getItem(item);
                if (offset != 0 && reader.readByte(offset - 1) == CLASS_ENTRY) {
                    names.add(reader.readUTF8(offset, buffer).replace('/', '.'));
                }
            }
        }
        return names.stream()
                .filter(name -> name.startsWith(ROOT + '.'))
                .map(name -> name.replaceFirst("\\$.*", ""))
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private static String module(String inPackage) {
        String[] names = inPackage.split("\\.", -1);
        return names.length > 2 && ALLOWED.containsKey(names[2]) ? names[2] : CORE;
    }
}
