package dev.corrosion.spring.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.corrosion.Corrosion;
import dev.corrosion.CorrosionOptions;
import dev.corrosion.Member;
import dev.corrosion.Statement;
import dev.corrosion.build.Capability;
import dev.corrosion.build.Needs;
import dev.corrosion.build.TestJvm;
import dev.corrosion.internal.Threads;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;

/** The exit code of a job in a process of its own. */
@Tag("long")
class JobExitCodeTests {

    private static final String SCHEMA = "CREATE TABLE t (k INTEGER PRIMARY KEY);";

    private final Path directory;
    private final Corrosion member;

    @SuppressWarnings("NullAway.Init") // each test starts it first
    private Process job;

    JobExitCodeTests(@TempDir Path directory) {
        this.directory = directory;
        member = Corrosion.open(CorrosionOptions.builder()
                .database(directory.resolve("member/corrosion.db"))
                .schema(SCHEMA)
                .port(0)
                .build());
    }

    @AfterEach
    void close() {
        job.destroyForcibly().onExit().join();
        member.close();
    }

    private void start(String ending, String... properties) throws IOException {
        Files.writeString(directory.resolve("schema.sql"), SCHEMA);
        List<String> command = TestJvm.command(
                "-Dending=" + ending,
                Job.class.getName(),
                "--spring.main.web-application-type=none",
                "--corrosion.schema.locations=file:schema.sql",
                "--corrosion.node.data-directory=job",
                "--corrosion.cluster.port=0",
                "--corrosion.cluster.bootstrap=127.0.0.1:"
                        + member.status().address().getPort());
        command.addAll(List.of(properties));
        job = new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("log").toFile())
                .start();
        await().until(() -> log().contains("has joined") || !job.isAlive());
    }

    private String log() throws IOException {
        return Files.readString(directory.resolve("log"));
    }

    private int finish() throws Exception {
        job.getOutputStream().close();
        return job.waitFor();
    }

    @Test
    void isZeroIfAMemberHasTheRows() throws Exception {
        start("return");

        assertThat(finish()).as(log()).isZero();
        assertThat(member.query(Statement.of("SELECT k FROM t"))).hasSize(1);
    }

    @ParameterizedTest
    @CsvSource({"return, 1", "close, 1", "exit 0, 0", "exit 42, 42"})
    void tellsOfAFailedHandOverUnlessTheJobSetsIt(String ending, int code) throws Exception {
        start(ending);
        member.close();

        assertThat(finish()).as(log()).isEqualTo(code);
        assertThat(log()).contains("Failed to hand over", "handler has run", "hook has run");
    }

    /** The job's main returns while the signal closes its context, as with a server. */
    @Test
    @Needs(Capability.POSIX_SHELL)
    void staysThatOfASignal() throws Exception {
        start("signal");
        member.close();
        job.getOutputStream().close();
        await().until(() -> log().contains("waits for the signal") || !job.isAlive());
        job.destroy();

        assertThat(job.waitFor()).as(log()).isEqualTo(143);
        assertThat(log()).contains("Failed to hand over");
    }

    @ImportAutoConfiguration(CorrosionAutoConfiguration.class)
    static class Job {

        private static final CountDownLatch CLOSING = new CountDownLatch(1);

        /** The last moment at which an application can write. */
        @Bean
        DisposableBean report(Corrosion corrosion) {
            return () -> {
                CLOSING.countDown();
                corrosion.write(Statement.of("INSERT INTO t VALUES (1)"));
            };
        }

        public static void main(String[] arguments) throws Exception {
            // Spring runs the handler last that was added first.
            CountDownLatch handled = new CountDownLatch(1);
            Thread[] spring = new Thread[1];
            SpringApplication.getShutdownHandlers().add(() -> {
                System.out.println("handler has run");
                spring[0] = Thread.currentThread();
                handled.countDown();
            });
            Runtime.getRuntime().addShutdownHook(new Thread(() -> {
                await().until(() -> handled.getCount() == 0);
                Threads.awaitEnd(spring[0]);
                System.out.println("hook has run");
            }));
            ConfigurableApplicationContext context = SpringApplication.run(Job.class, arguments);
            Corrosion node = context.getBean(Corrosion.class);
            await().until(() -> node.status().members().stream().anyMatch(Member::isPresent));
            System.out.println("has joined");
            System.in.readAllBytes();
            String ending = System.getProperty("ending");
            if (ending.equals("close")) {
                context.close();
            } else if (ending.equals("signal")) {
                System.out.println("waits for the signal");
                CLOSING.await();
            } else if (ending.startsWith("exit ")) {
                System.exit(Integer.parseInt(ending.substring(5)));
            }
        }
    }
}
