package dev.corrosion;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.build.Project;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Checks that each rule code that comments cite, such as D9, is defined in exactly one table of the documentation. */
class RuleCodesTest {

    private static final List<String> PAGES = List.of("crdt.md", "tombstones.md", "simulation.md");

    /** First cell of a table row: codes, and ranges of codes. */
    private static final Pattern DEFINITION = Pattern.compile("\\| ([A-Z]\\d+(?:(?:, |–)[A-Z]\\d+)*) \\|.*");

    private static final Pattern CODE = Pattern.compile("\\b([A-Z])(\\d{1,2})(?:–\\1(\\d{1,2}))?\\b");
    private static final Pattern COMMENT = Pattern.compile("/\\*.*?\\*/|//[^\\n]*", Pattern.DOTALL);

    private static List<String> codes(String text) {
        return CODE.matcher(text)
                .results()
                .flatMap(code -> {
                    int first = Integer.parseInt(code.group(2));
                    int last = code.group(3) == null ? first : Integer.parseInt(code.group(3));
                    return IntStream.rangeClosed(first, last).mapToObj(number -> code.group(1) + number);
                })
                .toList();
    }

    /** Returns the defined codes, each once per table that defines it. */
    private static List<String> defined() throws IOException {
        List<String> defined = new ArrayList<>();
        for (String page : PAGES) {
            for (String line :
                    Files.readAllLines(Project.ROOT.resolve("docs/internals").resolve(page))) {
                Matcher definition = DEFINITION.matcher(line);
                if (definition.matches()) {
                    defined.addAll(codes(definition.group(1)));
                }
            }
        }
        return defined;
    }

    /**
     * Returns the Java files that cite a code in comments, by code. Ignores letters that no rule has, as in "C2
     * compiler".
     */
    private static Map<String, Set<String>> cited(Set<Character> letters) throws IOException {
        Map<String, Set<String>> cited = new TreeMap<>();
        for (Path module : Project.modules()) {
            if (!Files.isDirectory(module.resolve("src"))) {
                continue;
            }
            try (Stream<Path> files = Files.walk(module.resolve("src"))) {
                for (Path file :
                        files.filter(path -> path.toString().endsWith(".java")).toList()) {
                    COMMENT.matcher(Files.readString(file))
                            .results()
                            .flatMap(comment -> codes(comment.group()).stream())
                            .filter(code -> letters.contains(code.charAt(0)))
                            .forEach(code -> cited.computeIfAbsent(code, none -> new TreeSet<>())
                                    .add(file.getFileName().toString()));
                }
            }
        }
        return cited;
    }

    @Test
    void definesEachCitedCodeOnce() throws IOException {
        List<String> defined = defined();
        Set<Character> letters = new TreeSet<>();
        defined.forEach(code -> letters.add(code.charAt(0)));
        Map<String, Set<String>> undefined = cited(letters);
        assertThat(undefined).as("codes in comments").isNotEmpty();
        undefined.keySet().removeAll(defined);

        assertThat(undefined)
                .as("codes without a definition, and the files that cite them")
                .isEmpty();
        assertThat(defined).as("definitions").doesNotHaveDuplicates();
    }
}
