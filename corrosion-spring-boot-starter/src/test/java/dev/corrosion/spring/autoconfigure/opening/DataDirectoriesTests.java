package dev.corrosion.spring.autoconfigure.opening;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.Corrosion;
import dev.corrosion.CorrosionOptions;
import dev.corrosion.build.ForeignProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.PathMatcher;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Each instance of {@link DataDirectories} stands for a process. */
class DataDirectoriesTests {

    private final Path first;
    private final List<Runnable> running = new ArrayList<>();

    DataDirectoriesTests(@TempDir Path data) {
        first = data.resolve("corrosion");
    }

    private String start(String name, String mainClass) {
        DataDirectories process = new DataDirectories(first);
        Path chosen = process.choose(name, mainClass);
        running.add(() -> process.release(chosen));
        assertThat(chosen).hasParent(first.getParent()).isEqualTo(process.choose(name, mainClass));
        return String.valueOf(chosen.getFileName());
    }

    @AfterEach
    void stopAll() {
        running.forEach(Runnable::run);
    }

    @ParameterizedTest
    @ValueSource(strings = {"Stock", "Orders"})
    void applicationsKeepTheirDirectoriesInAnyOrder(String mainClass) {
        assertThat(start("orders", "Orders")).isEqualTo("corrosion");
        assertThat(start("stock", mainClass)).isEqualTo("corrosion-stock");
        stopAll();
        assertThat(start("stock", mainClass)).isEqualTo("corrosion-stock");
        assertThat(start("gateway", "Gateway")).isEqualTo("corrosion-gateway");
        assertThat(start("orders", "Orders")).isEqualTo("corrosion");
        assertThat(start("stock", mainClass)).isEqualTo("corrosion-stock.2");
    }

    @Test
    void reservationOutlastsTheAttemptOfAnotherWarInThisProcess() throws IOException {
        start("orders", "Orders");
        assertThat(start("orders", "Orders")).isEqualTo("corrosion-orders");
        assertThat(ForeignProcess.findsLocked(first.resolve("start.lock"))).isTrue();
    }

    @Test
    void renamedApplicationKeepsTheDefaultDirectory() {
        start("demo", "Orders");
        stopAll();
        assertThat(start("orders", "Orders")).isEqualTo("corrosion");
    }

    @Test
    void existingDatabaseIsUsedWheneverItIsNotOpen() {
        try (Corrosion other = Corrosion.open(CorrosionOptions.builder()
                .database(first.resolve("corrosion.db"))
                .port(0)
                .build())) {
            assertThat(start("orders", "Orders")).isEqualTo("corrosion-orders");
            assertThat(other.status().problems()).isEmpty();
        }
        stopAll();
        assertThat(start("orders", "Orders")).isEqualTo("corrosion");
        assertThat(new DataDirectories(first).hasOtherDatabase()).isTrue();
    }

    @Test
    void anyNameHasADirectoryOfItsOwn() {
        start("orders", "Orders");
        List<String> names =
                List.of("../a", "a/b", "a:b", "a b", "\u8ba2\u5355", "\u5e93\u5b58", "x".repeat(300), "x".repeat(301));
        assertThat(names.stream().map(name -> start(name, "")))
                .allMatch(directory -> directory.matches("corrosion-[-\\w]+"));
    }

    @Test
    void gitIgnoresTheFilesOfTheNodeInACreatedDirectory() throws IOException {
        start("orders", "Orders");
        for (Path directory : List.of(first, first.resolveSibling("configured"))) {
            try (Corrosion node = Corrosion.open(CorrosionOptions.builder()
                    .database(directory.resolve("corrosion.db"))
                    .port(0)
                    .build())) {
                assertThat(node.status().problems()).isEmpty();
                Files.createFile(directory.resolve("mine.csv"));
                List<PathMatcher> ignored = Files.readAllLines(directory.resolve(".gitignore")).stream()
                        .filter(line -> line.startsWith("/"))
                        .map(line -> directory.getFileSystem().getPathMatcher("glob:" + line.substring(1)))
                        .toList();
                assertThat(directory.toFile().list())
                        .filteredOn(name -> ignored.stream().noneMatch(pattern -> pattern.matches(Path.of(name))))
                        .containsExactly("mine.csv");
            }
        }
        assertThat(first.resolveSibling(".gitignore")).doesNotExist();
    }

    @Test
    void existingDirectoryGetsNoGitignore() throws IOException {
        Files.createDirectory(first);
        start("orders", "Orders");
        assertThat(first.resolve(".gitignore")).doesNotExist();
    }
}
