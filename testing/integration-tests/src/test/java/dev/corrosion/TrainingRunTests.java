package dev.corrosion;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.build.TestJvm;
import java.io.File;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.nio.channels.ServerSocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.beans.factory.InitializingBean;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Bean;

/** Runs an application with all modules as Spring Boot's recipe for a class archive does, in a JVM that halts. */
@Tag("long")
class TrainingRunTests {

    private static final InetSocketAddress ANY_PORT = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);

    private final Path image;

    TrainingRunTests(@TempDir Path image) {
        this.image = image;
    }

    @EnableAutoConfiguration
    static class App {

        @Bean
        InitializingBean usesCorrosion(Corrosion corrosion) {
            return () -> System.out.println("The bean has started: " + corrosion.query(Statement.of("SELECT 1")));
        }

        public static void main(String[] arguments) {
            SpringApplication.run(App.class, arguments);
        }
    }

    @Test
    void nodeJoinsNothingAndNeedsNoSecret() throws Exception {
        try (DatagramChannel seed = DatagramChannel.open().bind(ANY_PORT)) {
            int taken = seed.socket().getLocalPort();

            train(
                    "--corrosion.cluster.bootstrap=127.0.0.1:" + taken,
                    "--corrosion.cluster.port=" + taken,
                    "--corrosion.security.secret=${SECRET_OF_PRODUCTION}",
                    "--corrosion.node.data-directory=data",
                    "--corrosion.backup.directory=backups",
                    "--corrosion.database.name=orders",
                    "--corrosion.database.port=" + taken);

            seed.configureBlocking(false);
            assertThat(seed.receive(ByteBuffer.allocate(1))).isNull();
        }
    }

    @Test
    void applicationWithoutSettingsLeavesNothing() throws Exception {
        train();
    }

    @Test
    void clientDoesNotConnectToItsAgent() throws Exception {
        try (ServerSocketChannel agent = ServerSocketChannel.open().bind(ANY_PORT)) {
            train("--corrosion.agent=http://127.0.0.1:" + agent.socket().getLocalPort());

            agent.configureBlocking(false);
            assertThat(agent.accept()).isNull();
        }
    }

    @Test
    void clientWithoutTheCoreNeedsNoAddressOfAnAgent() throws Exception {
        train(classPath -> Stream.of(classPath.split(File.pathSeparator, -1))
                .filter(entry -> !entry.contains("corrosion-core"))
                .collect(Collectors.joining(File.pathSeparator)));
    }

    private void train(String... arguments) throws IOException, InterruptedException {
        train(UnaryOperator.identity(), arguments);
    }

    private void train(UnaryOperator<String> classPath, String... arguments) throws IOException, InterruptedException {
        List<String> command = TestJvm.command(
                "-Djava.io.tmpdir=" + image,
                "-Duser.home=" + image,
                "-Dspring.context.exit=onRefresh",
                "-cp",
                classPath.apply(System.getProperty("java.class.path")),
                App.class.getName(),
                "--spring.config.name=none",
                "--spring.autoconfigure.exclude=org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration",
                "--spring.application.name=orders",
                "--spring.cloud.gateway.server.webflux.enabled=false",
                "--spring.config.import=corrosion:");
        command.addAll(List.of(arguments));
        Process process = new ProcessBuilder(command)
                .directory(image.toFile())
                .redirectErrorStream(true)
                .start();
        try {
            String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            assertThat(process.waitFor()).as(output).isZero();
            assertThat(output).contains("The bean has started").doesNotContain(" ERROR ");
        } finally {
            process.destroyForcibly();
        }
        try (Stream<Path> left = Files.list(image)) {
            assertThat(left).isEmpty();
        }
    }
}
