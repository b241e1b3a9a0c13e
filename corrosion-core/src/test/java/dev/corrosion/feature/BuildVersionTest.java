package dev.corrosion.feature;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.abort;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.apache.tools.ant.Project;
import org.apache.tools.ant.ProjectHelper;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code src/build/version.xml}, which decides the version that a build announces. */
@NullUnmarked
class BuildVersionTest {

    private static final String SNAPSHOT = "1.2.0-SNAPSHOT";
    private static final String FILE = "classes/dev/corrosion/feature/build.properties";
    private static final FileTime LONG_AGO = FileTime.from(Instant.parse("2020-01-01T00:00:00Z"));

    @TempDir
    Path checkout;

    @TempDir
    Path output;

    @Test
    void aSnapshotFollowsItsCommit() throws Exception {
        for (int i = 0; i < 2; i++) {
            String commit = commit();
            assertThat(announced(SNAPSHOT, checkout)).isEqualTo(SNAPSHOT + "+" + commit);
        }
    }

    @Test
    void aReleaseHasItsPlainVersion() throws Exception {
        commit();
        for (String version : List.of("1.2.0", "1.2.0-rc.1", "1.2.0+acme")) {
            assertThat(announced(version, checkout)).isEqualTo(version);
        }
    }

    @Test
    void worktreesAndShallowClonesHaveTheirOwnCommits() throws Exception {
        String first = commit();
        git("worktree", "add", "--detach", "work tree");
        String second = commit();
        git("clone", "--no-local", "--depth=1", ".", "shallow");
        commit();

        assertThat(announced(SNAPSHOT, checkout.resolve("work tree"))).isEqualTo(SNAPSHOT + "+" + first);
        assertThat(announced(SNAPSHOT, checkout.resolve("shallow"))).isEqualTo(SNAPSHOT + "+" + second);
    }

    @Test
    void sourcesWithoutHistoryHaveNoCommit() throws Exception {
        assertThat(announced(SNAPSHOT, checkout)).isEqualTo(SNAPSHOT);
        git("init");
        assertThat(announced(SNAPSHOT, checkout)).isEqualTo(SNAPSHOT);
    }

    @Test
    void sourcesInAnotherRepositoryDoNotTakeItsCommit() throws Exception {
        commit();
        assertThat(announced(SNAPSHOT, Files.createDirectory(checkout.resolve("unpacked"))))
                .isEqualTo(SNAPSHOT);
    }

    @Test
    void theBuildNeedsNoGit() throws Exception {
        commit();
        run("write", Map.of("plain.version", SNAPSHOT, "checkout", checkout, "git.program", output.resolve("absent")));
        assertThat(output.resolve(FILE)).hasContent("version=" + SNAPSHOT);
    }

    @Test
    void theSameVersionIsNotWrittenAgain() throws Exception {
        announced(SNAPSHOT, checkout);
        Files.setLastModifiedTime(output.resolve(FILE), LONG_AGO);
        announced(SNAPSHOT, checkout);
        assertThat(Files.getLastModifiedTime(output.resolve(FILE))).isEqualTo(LONG_AGO);
    }

    @Test
    void onlyAJarWithNewClassesIsNewerThanTheStartOfTheBuild() throws Exception {
        announced(SNAPSHOT, checkout);
        Files.createFile(output.resolve("classes/A.class"));
        assertThat(timeOfNewJar()).isGreaterThan(LONG_AGO);

        announced("1.2.0", checkout);
        assertThat(timeOfNewJar()).isEqualTo(LONG_AGO);

        Files.setLastModifiedTime(output.resolve("classes-packaged"), LONG_AGO); // so the class is new
        assertThat(timeOfNewJar()).isGreaterThan(LONG_AGO);
    }

    private FileTime timeOfNewJar() throws IOException {
        Path jar = Files.writeString(output.resolve("core.jar"), "new");
        run("backdate", Map.of("jar.name", "core.jar", "started", LONG_AGO));
        return Files.getLastModifiedTime(jar);
    }

    private String announced(String version, Path sources) throws IOException {
        run("write", Map.of("plain.version", version, "checkout", sources));
        return Files.readString(output.resolve(FILE)).substring("version=".length());
    }

    private void run(String target, Map<String, Object> properties) {
        Project ant = new Project();
        ant.init();
        ant.setProperty("output", output.toString());
        properties.forEach((name, value) -> ant.setProperty(name, value.toString()));
        ProjectHelper.configureProject(ant, Path.of("src/build/version.xml").toFile());
        ant.executeTarget(target);
    }

    private String commit() throws Exception {
        git("init");
        git("-c", "user.name=Test", "-c", "user.email=test@example.com", "commit", "--allow-empty", "-m", "Test");
        return git("rev-parse", "HEAD").substring(0, 7);
    }

    private String git(String... arguments) throws Exception {
        ProcessBuilder builder =
                new ProcessBuilder("git").directory(checkout.toFile()).redirectErrorStream(true);
        builder.command().addAll(List.of(arguments));
        // In a hook of Git, these variables name the developer's repository.
        builder.environment().keySet().removeIf(name -> name.startsWith("GIT_"));
        builder.environment().put("GIT_CONFIG_GLOBAL", output.resolve("absent").toString());
        Process process;
        try {
            process = builder.start();
        } catch (IOException e) {
            return abort("needs Git: " + e.getMessage());
        }
        String printed = new String(process.getInputStream().readAllBytes(), UTF_8);
        assertThat(process.waitFor()).as(printed).isZero();
        return printed;
    }
}
