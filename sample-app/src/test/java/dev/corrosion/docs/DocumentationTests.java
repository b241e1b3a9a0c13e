package dev.corrosion.docs;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.build.Project;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The Java code of the manual compiles, and its relative links lead to files and headings that exist. */
class DocumentationTests {

    private static final Path ROOT = Project.ROOT;

    private static final Map<Path, MarkdownPage> PAGES = readPages();

    private static Map<Path, MarkdownPage> readPages() {
        Map<Path, MarkdownPage> pages = new TreeMap<>();
        for (Path folder : List.of(ROOT, ROOT.resolve("docs"))) {
            try (Stream<Path> files = folder.equals(ROOT) ? Files.list(folder) : Files.walk(folder)) {
                for (Path file : (Iterable<Path>) files::iterator) {
                    if (file.toString().endsWith(".md")) {
                        pages.put(file, MarkdownPage.parse(ROOT.relativize(file), Files.readAllLines(file)));
                    }
                }
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
        return pages;
    }

    static Stream<MarkdownPage> pages() {
        return PAGES.values().stream();
    }

    @ParameterizedTest
    @MethodSource("pages")
    void javaBlocksCompile(MarkdownPage page, @TempDir Path classes) {
        assertThat(JavaBlocks.errors(page, classes)).isEmpty();
    }

    @ParameterizedTest
    @MethodSource("pages")
    void relativeLinksAreGood(MarkdownPage page) {
        assertThat(brokenLinks(page)).isEmpty();
    }

    private static List<String> brokenLinks(MarkdownPage page) {
        return page.links().stream()
                .filter(link -> !isGood(page, link.target()))
                .map(link -> page.path() + ":" + link.line() + ": " + link.target())
                .toList();
    }

    private static boolean isGood(MarkdownPage page, String target) {
        if (target.matches("[a-z]+:.*")) {
            return true;
        }
        String[] parts = target.split("#", 2);
        Path file = ROOT.resolve(page.path()).resolveSibling(parts[0]).normalize();
        if (parts.length == 1) {
            return Files.exists(file);
        }
        MarkdownPage linked = parts[0].isEmpty() ? page : PAGES.get(file);
        return linked != null && linked.anchors().contains(parts[1]);
    }

    @Test
    void errorsNamePageAndLine(@TempDir Path classes) {
        MarkdownPage page =
                MarkdownPage.parse(Path.of("docs/page.md"), """
                # Page

                ```java
                import java.util.UUID;

                record Todo(UUID id) {}
                ```

                <!-- java: void method(Todo todo) { ... } -->
                ```java
                import java.util.UUID;

                UUID id = todo.id();
                String text = todo.title();
                ```

                ```java
                class Unfinished {
                    UUID id;
                }
                ```
                """.lines().toList());
        assertThat(JavaBlocks.errors(page, classes))
                .satisfiesExactlyInAnyOrder(
                        error -> assertThat(error)
                                .startsWith("docs/page.md:14: ")
                                .contains("title()"),
                        error -> assertThat(error)
                                .startsWith("docs/page.md:19: ")
                                .contains("class UUID"));
    }

    @Test
    void linksToNothingAreFound() {
        MarkdownPage page =
                MarkdownPage.parse(Path.of("docs/page.md"), """
                # `One` [two](start/guarantees.md), three!
                ## Twice
                ## Twice
                See [a](#one-two-three), [b](nothing.md), [`c`](../README.md#nothing) and `[d](code)`.
                """.lines().toList());
        assertThat(page.anchors()).containsExactlyInAnyOrder("one-two-three", "twice", "twice-1");
        assertThat(page.links()).hasSize(4);
        assertThat(brokenLinks(page))
                .containsExactly("docs/page.md:4: nothing.md", "docs/page.md:4: ../README.md#nothing");
    }
}
