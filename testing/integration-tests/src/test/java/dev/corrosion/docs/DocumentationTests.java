package dev.corrosion.docs;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.build.Project;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** The examples of the manual are valid, its links lead somewhere, and its index is complete. */
class DocumentationTests {

    private static final Path ROOT = Project.ROOT;

    private static final Map<Path, MarkdownPage> PAGES = readPages();

    private static final Pattern DEPENDENCY = Pattern.compile("<artifactId>(corrosion-[a-z-]+)</artifactId>");
    private static final Pattern PAGE_PATH = Pattern.compile("(docs/[\\w/-]+\\.md(?:#[\\w-]+)?)");

    /** A commit hash, or words that compare versions. */
    private static final Pattern HISTORY = Pattern.compile(
            "(?i)(`(?=[a-f]*\\d)(?=\\d*[a-f])[0-9a-f]{7}`|(?:earlier|older|previous)\\s+versions?\\b|first\\s+release)");

    /** A table row whose first cell is one span of code. */
    private static final Pattern MESSAGE = Pattern.compile("(?m)^\\| `([^`]+)` \\|");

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

    /** The module web-tests compiles the guide to subscriptions, and the projects in testing/examples the others. */
    static Stream<MarkdownPage> pagesOfThisClassPath() {
        List<String> elsewhere = List.of(
                "guides/subscriptions.md",
                "guides/rest-client.md",
                "guides/feign.md",
                "guides/testing.md",
                "deploy/production.md");
        return pages().filter(page -> elsewhere.stream().noneMatch(page.toString()::endsWith));
    }

    @ParameterizedTest
    @MethodSource("pagesOfThisClassPath")
    void javaBlocksCompile(MarkdownPage page, @TempDir Path classes) {
        assertThat(JavaBlocks.errors(page, classes)).isEmpty();
    }

    @ParameterizedTest
    @MethodSource("pages")
    void relativeLinksAreGood(MarkdownPage page) {
        assertThat(brokenLinks(page)).isEmpty();
    }

    @ParameterizedTest
    @MethodSource("pages")
    void otherExamplesAreValid(MarkdownPage page) {
        assertThat(Examples.errors(page)).isEmpty();
    }

    @ParameterizedTest
    @MethodSource("pages")
    void dependenciesHaveTheirGradleForm(MarkdownPage page) {
        assertThat(matches(DEPENDENCY, page.text()))
                .filteredOn(module -> !page.text().contains("(\"dev.corrosion:" + module))
                .isEmpty();
    }

    @Test
    void indexLeadsToAllPages() {
        Path index = ROOT.resolve("docs/README.md");
        List<Path> linked = page("docs/README.md").links().stream()
                .map(link -> index.resolveSibling(link.target()).normalize())
                .toList();
        assertThat(PAGES.keySet())
                .filteredOn(file -> file.startsWith(index.getParent()) && !file.equals(index))
                .as("pages that docs/README.md lacks")
                .filteredOn(file -> !linked.contains(file))
                .isEmpty();
    }

    @ParameterizedTest
    @MethodSource("pages")
    void onlyUpgradingAndChangelogTellHistory(MarkdownPage page) {
        if (!page.path().endsWith("upgrading.md") && !page.path().endsWith("CHANGELOG.md")) {
            assertThat(matches(HISTORY, page.text())).isEmpty();
        }
    }

    @Test
    void pagesForUsersDoNotNeedTheInternals() {
        assertThat(pages().filter(page -> page.toString().matches("README.md|docs/(?!internals/|README).*"))
                        .flatMap(page -> page.links().stream().map(link -> page + ": " + link.target())))
                .isNotEmpty()
                .noneMatch(link -> link.contains("internals/"));
    }

    @Test
    void troubleshootingQuotesMessagesThatExist() throws IOException {
        String code = joinLiterals(String.join("\n", sources(".*/src/main/.*\\.java")));
        assertThat(matches(MESSAGE, page("docs/operating/troubleshooting.md").text())
                        .flatMap(message -> Stream.of(message.split("…")))
                        .map(String::strip))
                .isNotEmpty()
                .filteredOn(part -> !code.contains(part))
                .isEmpty();
    }

    /** Covers error messages, comments, manifests, alert rules and scripts. */
    @Test
    void pagesAndHeadingsThatOtherFilesNameExist() throws IOException {
        String texts = ".*\\.(java|kt|js|html|json|py|sh|sql|xml|ya?ml|properties|service)";
        assertThat(sources("(?!.*/DocumentationTests)(" + texts
                                + "|(deploy|\\.ci|testing/kubernetes|.*/bin)/.*|demo|manual)")
                        .stream()
                        .flatMap(text -> matches(PAGE_PATH, joinLiterals(text))))
                .anyMatch(link -> link.contains("#"))
                .filteredOn(link -> !isGood(page("README.md"), link))
                .isEmpty();
    }

    /** Joins the parts of strings that Java code splits over several lines. */
    private static String joinLiterals(String code) {
        return code.replaceAll("\"\\s*\\+\\s*\"", "");
    }

    /** Reads the files whose path matches, without those that are built. */
    private static List<String> sources(String pattern) throws IOException {
        Pattern wanted = Pattern.compile(pattern);
        List<String> texts = new ArrayList<>();
        Files.walkFileTree(ROOT, new SimpleFileVisitor<>() {
            @Override
            public FileVisitResult preVisitDirectory(Path folder, BasicFileAttributes attributes) {
                return folder.endsWith("target") || folder.endsWith(".git")
                        ? FileVisitResult.SKIP_SUBTREE
                        : FileVisitResult.CONTINUE;
            }

            @Override
            public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) throws IOException {
                if (wanted.matcher(ROOT.relativize(file).toString().replace('\\', '/'))
                        .matches()) {
                    texts.add(new String(Files.readAllBytes(file), StandardCharsets.UTF_8));
                }
                return FileVisitResult.CONTINUE;
            }
        });
        return texts;
    }

    private static MarkdownPage page(String path) {
        return Objects.requireNonNull(PAGES.get(ROOT.resolve(path)));
    }

    private static Stream<String> matches(Pattern pattern, String text) {
        return pattern.matcher(text).results().map(match -> match.group(1));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            yaml       | import: optional:corrosion:             | mapping values
            yaml       | corrosion: {cluster: {seeds: node-1}}   | corrosion.cluster.seeds
            properties | corrosion.http.prot=8080                | corrosion.http.prot
            properties | spring.cloud.loadbalancer.retry.on=true | retry.on
            xml        | <a><b></a>                              | terminated
            xml        | <artifactId>corrosion-ftp</artifactId>  | corrosion-ftp
            json       | {"a": 1,}                               | Unexpected
            sql        | SELECT FROM todo                        | syntax error
            sql        | SELECT hots FROM healthy_instances      | hots
            sql        | DELETE FROM corrosion_failures          | corrosion_failures
            sh         | corrosion restore a.db --dryrun         | --dryrun
            sh         | corrosion stat                          | stat
            cobol      | STOP RUN.                               | no check
            """)
    void invalidExamplesAreFound(String language, String code, String error) {
        MarkdownPage page = MarkdownPage.parse(Path.of("docs/page.md"), List.of("```" + language, code, "```"));
        assertThat(Examples.errors(page))
                .singleElement()
                .asString()
                .startsWith("docs/page.md:2: ")
                .contains(error);
    }

    private static List<String> brokenLinks(MarkdownPage page) {
        return page.links().stream()
                .filter(link -> !isGood(page, link.target()))
                .map(link -> page + ":" + link.line() + ": " + link.target())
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
                See [a](#one-two-three), [b](nothing.md), [`c`](../README.md#nothing) and `[d](code)`, and [a text of
                two lines](#twice-2).
                """.lines().toList());
        assertThat(page.anchors()).containsExactlyInAnyOrder("one-two-three", "twice", "twice-1");
        assertThat(page.links()).hasSize(5);
        assertThat(brokenLinks(page))
                .containsExactly(
                        "docs/page.md:4: nothing.md",
                        "docs/page.md:4: ../README.md#nothing",
                        "docs/page.md:5: #twice-2");
    }
}
