package dev.corrosion.store.file;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.Statement;
import dev.corrosion.build.TestJvm;
import dev.corrosion.store.TestDatabase;
import dev.corrosion.store.sqlite.Statements;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletionException;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Process with an open database, which executes commands line by line and can be killed. */
final class OtherProcess implements AutoCloseable {

    private final Process process;
    private final BufferedReader answers;
    private final PrintWriter commands;

    OtherProcess(Path database) throws IOException {
        process = new ProcessBuilder(TestJvm.command(OtherProcess.class.getName(), database.toString()))
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        answers = new BufferedReader(new InputStreamReader(process.getInputStream(), StandardCharsets.UTF_8));
        commands = new PrintWriter(process.getOutputStream(), true, StandardCharsets.UTF_8);
        assertThat(answer()).isEqualTo("open");
    }

    /** Executes a command, and returns its result. */
    String tell(String command) throws IOException {
        commands.println(command);
        return answer();
    }

    private String answer() throws IOException {
        String line = answers.readLine();
        while (line != null && !line.startsWith("> ")) {
            line = answers.readLine(); // skip log output
        }
        return line == null ? "the process has exited" : line.substring(2);
    }

    /** Kills the process like {@code kill -9}. */
    void kill() {
        process.destroyForcibly().onExit().join();
    }

    @Override
    public void close() {
        kill();
    }

    /** Entry point of the process. */
    public static void main(String[] args) throws IOException {
        Path file = Path.of(args[0]);
        BufferedReader in = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        try (TestDatabase test = new TestDatabase(file)) {
            System.out.println("> open");
            for (String line = in.readLine(); line != null; line = in.readLine()) {
                System.out.println("> " + answer(test, file, line.split(" ", 2)));
            }
        }
    }

    private static String answer(TestDatabase test, Path file, String[] command) throws IOException {
        try {
            switch (command[0]) {
                case "insert" -> {
                    return "inserted "
                            + test.database
                                    .write(test.insert(Integer.parseInt(command[1])))
                                    .join();
                }
                case "stream" -> {
                    // writes until the process is killed, during the last write
                    Path log = Path.of(command[1]);
                    Thread writer = new Thread(() -> stream(test, log));
                    writer.setDaemon(true);
                    writer.start();
                    return "streaming";
                }
                case "read" -> {
                    return Files.readAllBytes(file).length > 0 ? "read" : "nothing";
                }
                case "copy" -> {
                    copy(Objects.requireNonNull(file.getParent()), Path.of(command[1]));
                    return "copied";
                }
                case "count" -> {
                    // a new connection must see the same rows as an old one
                    try (java.sql.Connection fresh = test.database.openReader(100)) {
                        int seen = Statements.query(fresh, Statement.of("SELECT a FROM t"))
                                .size();
                        return seen == test.values().size() ? "" + seen : "two answers";
                    }
                }
                case "failure" -> {
                    return test.database
                            .writerFailure()
                            .map(e -> String.valueOf(e.getMessage()))
                            .orElse("none");
                }
                default -> throw new IllegalArgumentException(command[0]);
            }
        } catch (CompletionException | java.sql.SQLException e) {
            return "failed: " + e;
        }
    }

    private static void stream(TestDatabase test, Path acknowledged) {
        try (Writer log = Files.newBufferedWriter(acknowledged)) {
            for (int i = 1; ; i++) {
                test.database.write(test.insert(i)).join();
                test.events.clear();
                log.write(i + "\n");
                log.flush();
            }
        } catch (IOException | RuntimeException e) {
            System.out.println("> a write failed: " + e);
        }
    }

    private static void copy(Path directory, Path target) throws IOException {
        Files.createDirectories(target);
        List<Path> files;
        try (Stream<Path> walk = Files.walk(directory)) {
            files = walk.filter(Files::isRegularFile).collect(Collectors.toList());
        }
        for (Path one : files) {
            try {
                Files.copy(one, target.resolve(one.getFileName()));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }
}
