package dev.corrosion;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import dev.corrosion.build.Project;
import dev.corrosion.internal.NodeInternals;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.spi.ToolProvider;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Compares the API of each module with its file {@code api.txt}, so that a change of it shows in review. The API is what is
 * public and not marked {@link Internal}. {@code -Dapi.update=true} writes the files.
 */
class ApiSignaturesTests {

    private static final String CLASSES = "target/classes";

    /** Begins the line that javap prints after each member. */
    private static final String DESCRIPTOR = "    descriptor: ";

    private static final Map<Path, JavaClasses> IMPORTED = new HashMap<>();

    static List<Path> modules() throws IOException {
        return Project.modules().stream()
                .filter(module -> Files.isDirectory(module.resolve("src/main/java")))
                .filter(module -> !module.endsWith("sample-app") && !module.endsWith("corrosion-benchmarks"))
                .toList();
    }

    @ParameterizedTest
    @MethodSource("modules")
    void apiIsAsRecorded(Path module) throws IOException {
        Path file = module.resolve("api.txt");
        List<String> signatures = signatures(module.resolve(CLASSES));

        if (Boolean.getBoolean("api.update") && !signatures.isEmpty()) {
            Files.writeString(file, String.join("\n", signatures) + "\n");
        }

        assertThat(signatures)
                .as("%s; if the change is wanted, run this test with -Dapi.update=true", file)
                .containsExactlyElementsOf(Files.exists(file) ? Files.readAllLines(file) : List.of());
    }

    /** The files are checked, which the other test compares with the classes. */
    @Test
    void apiNamesNoInternalType() throws IOException {
        Set<String> internal = new HashSet<>();
        List<String> signatures = new ArrayList<>();
        for (Path module : modules()) {
            classesOf(module.resolve(CLASSES)).stream()
                    .filter(type -> type.getModifiers().contains(JavaModifier.PUBLIC) && !isApi(type))
                    .forEach(type -> internal.add(type.getName()));
            Path file = module.resolve("api.txt");
            signatures.addAll(Files.exists(file) ? Files.readAllLines(file) : List.of());
        }

        assertThat(signatures)
                .filteredOn(line -> Stream.of(line.split("[^\\w.$]+")).anyMatch(internal::contains))
                .as("signatures with internal types; mark them @Internal, or make the type API")
                .isEmpty();
    }

    private static JavaClasses classesOf(Path classes) {
        return IMPORTED.computeIfAbsent(classes, new ClassFileImporter()::importPath);
    }

    private static List<String> signatures(Path classes) {
        JavaClasses all = classesOf(classes);
        assertThat(all).as("classes in %s", classes).isNotEmpty();
        return all.stream()
                .filter(ApiSignaturesTests::isApi)
                .sorted(Comparator.comparing(JavaClass::getName))
                .flatMap(type -> signature(classes, type))
                .toList();
    }

    private static boolean isApi(JavaClass type) {
        return type.getModifiers().contains(JavaModifier.PUBLIC)
                && !type.isAnnotatedWith(Internal.class)
                && !type.getPackage().isAnnotatedWith(Internal.class)
                && type.getEnclosingClass().map(ApiSignaturesTests::isApi).orElse(true);
    }

    /** Returns the declaration and the sorted members. Of an auto-configuration only the name is API, to exclude it. */
    private static Stream<String> signature(Path classes, JavaClass type) {
        StringWriter text = new StringWriter();
        PrintWriter out = new PrintWriter(text, true);
        int status = ToolProvider.findFirst("javap")
                .orElseThrow()
                .run(out, out, "-protected", "-s", "-cp", classes.toString(), type.getName());
        assertThat(status).as(text.toString()).isZero();
        List<String> lines = new ArrayList<>();
        for (String line : text.toString().lines().toList()) {
            if (line.startsWith(DESCRIPTOR)) {
                if (isInternal(type, lines.get(lines.size() - 1), line.substring(DESCRIPTOR.length()))) {
                    lines.remove(lines.size() - 1);
                }
            } else if (!line.isEmpty() && !line.startsWith("Compiled from") && !line.equals("}")) {
                lines.add(line.replaceAll("java\\.lang\\.(?=[A-Z])| \\{$|;$", ""));
            }
        }
        Stream<String> members = type.getName().endsWith("AutoConfiguration")
                ? Stream.of()
                : lines.stream().skip(1);
        // Its only method is internal, so the interface adds nothing that a user could call.
        String declaration = lines.get(0).replace("," + NodeInternals.Provider.class.getName(), "");
        return Stream.concat(Stream.of(declaration), members.sorted());
    }

    private static boolean isInternal(JavaClass type, String declaration, String descriptor) {
        return type.getCodeUnits().stream()
                .filter(unit -> unit.isAnnotatedWith(Internal.class)
                        && unit.getDescriptor().equals(descriptor))
                .anyMatch(unit ->
                        declaration.contains(" " + (unit.isConstructor() ? type.getName() : unit.getName()) + "("));
    }
}
