package dev.corrosion;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.spi.ToolProvider;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Compares the API of each module with its file {@code api.txt}, so that a change of it shows in review. The API is what is
 * public and not marked {@link Internal}. {@code -Dapi.update=true} writes the files.
 */
class ApiSignaturesTests {

    private static final Path ROOT = Path.of("..");
    private static final String CLASSES = "target/classes";

    static List<String> modules() throws IOException {
        try (Stream<Path> directories = Files.list(ROOT)) {
            return directories
                    .filter(directory -> Files.isDirectory(directory.resolve("src/main/java")))
                    .map(directory -> directory.getFileName().toString())
                    .filter(name -> name.startsWith("corrosion-") && !name.equals("corrosion-benchmarks"))
                    .sorted()
                    .toList();
        }
    }

    @ParameterizedTest
    @MethodSource("modules")
    void apiIsAsRecorded(String module) throws IOException {
        Path file = ROOT.resolve(module).resolve("api.txt");
        List<String> signatures = signatures(ROOT.resolve(module).resolve(CLASSES));

        if (Boolean.getBoolean("api.update") && !signatures.isEmpty()) {
            Files.writeString(file, String.join("\n", signatures) + "\n");
        }

        assertThat(signatures)
                .as("%s; if the change is wanted, run this test with -Dapi.update=true", file)
                .containsExactlyElementsOf(Files.exists(file) ? Files.readAllLines(file) : List.of());
    }

    private static List<String> signatures(Path classes) {
        JavaClasses all = new ClassFileImporter().importPath(classes);
        assertThat(all).as("classes in %s", classes).isNotEmpty();
        return all.stream()
                .filter(ApiSignaturesTests::isApi)
                .map(JavaClass::getName)
                .sorted()
                .flatMap(name -> signature(classes, name))
                .toList();
    }

    private static boolean isApi(JavaClass type) {
        return type.getModifiers().contains(JavaModifier.PUBLIC)
                && !type.isAnnotatedWith(Internal.class)
                && !type.getPackage().isAnnotatedWith(Internal.class)
                && !type.getPackageName().equals("dev.corrosion.query.grammar") // generated
                && type.getEnclosingClass().map(ApiSignaturesTests::isApi).orElse(true);
    }

    /** Returns the declaration and the sorted members. Of an auto-configuration only the name is API, to exclude it. */
    private static Stream<String> signature(Path classes, String type) {
        StringWriter text = new StringWriter();
        PrintWriter out = new PrintWriter(text, true);
        int status = ToolProvider.findFirst("javap")
                .orElseThrow()
                .run(out, out, "-protected", "-cp", classes.toString(), type);
        assertThat(status).as(text.toString()).isZero();
        List<String> lines = text.toString()
                .lines()
                .filter(line -> !line.startsWith("Compiled from") && !line.equals("}"))
                .map(line -> line.replaceAll("java\\.lang\\.(?=[A-Z])| \\{$|;$", ""))
                .toList();
        Stream<String> members = type.endsWith("AutoConfiguration")
                ? Stream.of()
                : lines.stream().skip(1);
        return Stream.concat(Stream.of(lines.get(0)), members.sorted());
    }
}
