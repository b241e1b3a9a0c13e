package dev.corrosion.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.corrosion.build.Capability;
import dev.corrosion.build.Needs;
import dev.corrosion.build.Project;
import dev.corrosion.cli.TestAgent.Result;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

@Tag("long")
@NullUnmarked
class TemplateTests {

    private static final String UPSTREAM = """
            upstream orders {
            {% for i in services("orders") %}
              server {{ i.host }}:{{ i.port }};
            {% endfor %}
            }
            """;

    @TempDir
    Path directory;

    private TestAgent agent;
    private Path template;
    private Path target;

    @BeforeEach
    void start() {
        agent = new TestAgent(directory);
        template = directory.resolve("nginx.peb");
        target = directory.resolve("nginx.conf");
    }

    @AfterEach
    void stop() {
        agent.close();
    }

    private void register(String id, String host) {
        agent.write(
                "INSERT INTO services (instance_id, service, node_id, node_started, host, port, status)"
                        + " VALUES (?, 'orders', ?, ?, ?, 80, 'UP')",
                id,
                agent.node.actorId(),
                agent.node.status().startedAt().toEpochMilli(),
                host);
    }

    private Result render(String text, String file) throws IOException {
        Files.writeString(template, text);
        target = directory.resolve(file);
        return agent.run("template", "--once", template + ":" + target);
    }

    @Test
    void rendersFilesThatValuesCannotBreakOutOf() throws IOException {
        agent.write("INSERT INTO todo (id, title) VALUES (1, 'x; } \"\n<b>')");

        assertThat(render("server {{ query(\"SELECT title FROM todo WHERE id = ?\", 1)[0].title }};", "a.conf")
                        .status())
                .isZero();
        assertThat(target).hasContent("server x__________b_;".replace("__________", "_______"));
        render("{\"title\": \"{{ query('SELECT title FROM todo')[0].title }}\"}", "a.json");
        assertThat(target).hasContent("{\"title\": \"x; } \\\"\\n<b>\"}");
        render("<p>{{ query('SELECT title FROM todo')[0].title }}</p>", "a.html");
        assertThat(target).hasContent("<p>x; } &quot;\n&lt;b&gt;</p>");
    }

    @Test
    void keepsFileIfTemplateIsInvalid() throws IOException {
        render("old", "a.conf");

        Result result = render("new\n{% for %}", "a.conf");

        assertThat(result.status()).isEqualTo(1);
        assertThat(result.err()).contains("nginx.peb, line 2");
        assertThat(target).hasContent("old");
        assertThat(render("{{ query('SELECT missing FROM todo') }}", "a.conf").err())
                .contains("no such column: missing");
        assertThat(agent.run("template", "--once", "nonsense").err()).contains("TEMPLATE:TARGET");
    }

    @Test
    @Needs({Capability.UNIX_FILES, Capability.POSIX_SHELL})
    void followsChangesAcrossRestartOfAgent() throws Exception {
        Files.writeString(template, UPSTREAM);
        Files.writeString(target, "");
        Files.setPosixFilePermissions(target, PosixFilePermissions.fromString("rw-r-----"));
        Path reloads = directory.resolve("reloads");
        Thread command = new Thread(() -> agent.run("template", template + ":" + target + ":echo done >> " + reloads));
        command.setDaemon(true);
        command.start();

        register("1", "10.0.0.1");
        await().untilAsserted(() -> assertThat(target).content().contains("  server 10.0.0.1:80;\n"));
        agent.restartServer();
        register("2", "10.0.0.2");
        await().untilAsserted(() ->
                assertThat(target).content().contains("server 10.0.0.1:80;").contains("server 10.0.0.2:80;"));

        await().untilAsserted(() -> assertThat(Files.readAllLines(reloads)).hasSizeGreaterThanOrEqualTo(2));
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(target)))
                .isEqualTo("rw-r-----");
        command.interrupt();
        command.join();
    }

    @Test
    void rendersTemplateOfManualWithAllKindsOfHosts() throws IOException {
        String manual = Files.readString(Project.ROOT.resolve("docs/reference/command-line.md"));
        int from = manual.indexOf("upstream orders {");
        register("1", "127.0.0.2");
        register("2", "::1");
        register("3", "[::1]");
        register("4", "localhost");

        render(manual.substring(from, manual.indexOf("```", from)), "a.conf");

        assertThat(target).hasContent("""
                upstream orders {
                  server 127.0.0.2:80;
                  server [::1]:80;
                  server [::1]:80;
                  server localhost:80;
                }
                """);
    }

    @Test
    @Needs(Capability.UNIX_FILES)
    void keepsOwnerGroupAndMode() throws IOException {
        render("a longer text", "a.conf");
        if (Capability.CHANGING_OWNERS.isPresent()) {
            TestFiles.setOwner(target, 10001, 10002);
        }
        String owner = TestFiles.owner(target);
        TestFiles.setMode(target, "r--r-----");

        render("new", "a.conf");

        assertThat(target).hasContent("new");
        assertThat(TestFiles.owner(target)).isEqualTo(owner);
        assertThat(TestFiles.mode(target)).isEqualTo("r--r-----");
        assertThat(directory).isDirectoryNotContaining("glob:**/.a.conf*");
    }

    @Test
    @Needs(Capability.SYMBOLIC_LINKS)
    void writesThroughLinksAndToFilesOnly() throws IOException {
        Path real = Files.createDirectory(directory.resolve("available")).resolve("a.conf");
        Files.createSymbolicLink(directory.resolve("a.conf"), Path.of("available/a.conf"));
        for (String text : new String[] {"created", "replaced"}) {
            render(text, "a.conf");
            assertThat(target).isSymbolicLink();
            assertThat(real).hasContent(text);
        }

        Files.createSymbolicLink(directory.resolve("loop"), Path.of("loop"));
        assertThat(render("x", "loop").err()).contains("not a regular file");
        assertThat(render("x", "available").err()).contains("not a regular file");
        assertThat(render("x", "missing/a.conf").err()).contains("create the directory");
    }

    /** Returns a task whose command counts its runs, and succeeds from the second one on. */
    private String failingOnce(String failure) throws IOException {
        Files.writeString(template, UPSTREAM);
        return template + ":" + target + ":cd " + directory + "; echo >> runs; [ $(wc -l < runs) -gt 1 ] || " + failure;
    }

    private void awaitRuns(int runs) {
        await().untilAsserted(() -> assertThat(directory.resolve("runs")).hasSize(runs));
    }

    private void whileFollowing(String task, Executable test) throws Throwable {
        Thread command = new Thread(() -> agent.run("template", task));
        command.setDaemon(true);
        command.start();
        try {
            test.execute();
        } finally {
            command.interrupt();
            command.join();
        }
    }

    @Test
    @Needs(Capability.POSIX_SHELL)
    void repeatsFailedCommandInNextRun() throws IOException {
        String task = failingOnce("false");

        assertThat(agent.run("template", "--once", task).status()).isEqualTo(1);
        assertThat(agent.run("template", "--once", task).status()).isZero();
        assertThat(agent.run("template", "--once", task).status()).isZero();

        assertThat(directory.resolve("runs")).hasSize(2);
    }

    @Test
    @Needs(Capability.POSIX_SHELL)
    void repeatsFailedCommandWithoutChangeOfData() throws Throwable {
        whileFollowing(failingOnce("false"), () -> awaitRuns(2));
    }

    @Test
    @Needs(Capability.POSIX_SHELL)
    void runsCommandThatWasDueBeforeRestart() throws Throwable {
        String task = failingOnce("exec sleep 3600");
        whileFollowing(task, () -> awaitRuns(1));
        whileFollowing(task, () -> awaitRuns(2));
    }

    @Test
    void repeatsFailedRenderingWithoutChangeOfData() throws Throwable {
        whileFollowing(failingOnce("{ echo '{% for %}' > nginx.peb; false; }"), () -> {
            awaitRuns(2); // follows an attempt with the invalid template
            Files.move(
                    Files.writeString(directory.resolve("next"), "mended"), template, StandardCopyOption.ATOMIC_MOVE);
            await().untilAsserted(() -> assertThat(target).hasContent("mended"));
        });
    }

    @Test
    @Needs(Capability.POSIX_SHELL)
    void endsHangingCommandWithItsChildren() throws IOException {
        String seconds = "3600." + ProcessHandle.current().pid();
        String task = failingOnce("{ sleep " + seconds + "; true; }");

        assertThat(agent.run("template", "--once", "--command-timeout=1", task).status())
                .isEqualTo(1);

        await().until(() -> ProcessHandle.allProcesses()
                .noneMatch(process -> process.info().commandLine().orElse("").endsWith("sleep " + seconds)));
    }

    @Test
    @Needs(Capability.SYMBOLIC_LINKS)
    void refusesTargetThatIsATemplateOrAnotherTarget() throws IOException {
        assertThat(render("{{ 1 }}", "./nginx.peb").err()).contains("a file of its own");
        assertThat(template).hasContent("{{ 1 }}");

        Path link = Files.createSymbolicLink(directory.resolve("link"), Path.of("a.conf"));
        Path other = Files.writeString(directory.resolve("other.peb"), "2");
        assertThat(agent.run("template", "--once", template + ":" + link, other + ":" + directory + "/a.conf")
                        .err())
                .contains("a file of its own");
        assertThat(directory.resolve("a.conf")).doesNotExist();
    }
}
