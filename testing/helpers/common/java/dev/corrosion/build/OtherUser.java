package dev.corrosion.build;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * A process of another user that relays connections to loopback ports. So any client of a test can reach a server as that user.
 * Needs {@link Capability#OTHER_USERS}.
 */
public final class OtherUser implements AutoCloseable {

    private static final List<String> AS_OTHER = List.of("setpriv", "--reuid=4711", "--regid=4711", "--clear-groups");
    private static final String JAVA =
            Path.of(System.getProperty("java.home"), "bin", "java").toString();

    private final Path classes;
    private final Process process;
    private final BufferedReader answers;

    public OtherUser() throws IOException {
        // That user may not be able to read the class path of the test.
        classes = Files.createTempDirectory("other-user");
        String name = Relay.class.getName().replace('.', '/') + ".class";
        Files.createDirectories(classes.resolve(name).getParent());
        try (InputStream code = Relay.class.getResourceAsStream("/" + name)) {
            Files.copy(code, classes.resolve(name));
        }
        for (Path file : files()) {
            Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwxr-xr-x"));
        }
        process = command(
                        JAVA,
                        "-XX:TieredStopAtLevel=1",
                        "-XX:+UseSerialGC",
                        "-XX:-UsePerfData",
                        "-cp",
                        classes.toString(),
                        Relay.class.getName())
                .directory(classes.toFile())
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
        answers = new BufferedReader(new InputStreamReader(process.getInputStream(), StandardCharsets.UTF_8));
    }

    static boolean canRun() throws IOException {
        return command("test", "-x", JAVA).start().onExit().join().exitValue() == 0;
    }

    private static ProcessBuilder command(String... arguments) {
        List<String> command = new ArrayList<>(AS_OTHER);
        command.addAll(List.of(arguments));
        return new ProcessBuilder(command);
    }

    /** Returns a port whose connections arrive at the given one as those of the other user. */
    public int relayTo(int port) throws IOException {
        process.getOutputStream().write((port + "\n").getBytes(StandardCharsets.UTF_8));
        process.getOutputStream().flush();
        return Integer.parseInt(answers.readLine());
    }

    private List<Path> files() throws IOException {
        try (Stream<Path> files = Files.walk(classes)) {
            return files.sorted(Comparator.reverseOrder()).toList();
        }
    }

    @Override
    public void close() throws IOException {
        process.destroyForcibly().onExit().join();
        for (Path file : files()) {
            Files.delete(file);
        }
    }

    /** Runs in the other process, where it is the only class. It ends with its input. */
    public static final class Relay {

        private Relay() {}

        @SuppressWarnings("SystemOut")
        public static void main(String[] arguments) throws IOException {
            BufferedReader ports = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
            for (String line = ports.readLine(); line != null; line = ports.readLine()) {
                int target = Integer.parseInt(line);
                ServerSocket listener = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
                start(() -> accept(listener, target));
                System.out.println(listener.getLocalPort());
            }
        }

        static void accept(ServerSocket listener, int target) {
            while (!listener.isClosed()) {
                try {
                    Socket client = listener.accept();
                    Socket server = new Socket(InetAddress.getLoopbackAddress(), target);
                    start(() -> copy(client, server));
                    start(() -> copy(server, client));
                } catch (IOException ignored) {
                    // the server has stopped
                }
            }
        }

        static void copy(Socket from, Socket to) {
            try (from;
                    to) {
                to.setTcpNoDelay(true);
                from.getInputStream().transferTo(to.getOutputStream());
            } catch (IOException ignored) {
                // one side has closed its connection
            }
        }

        static void start(Runnable task) {
            Thread thread = new Thread(task);
            thread.setDaemon(true);
            thread.start();
        }
    }
}
